// Tests notifications, typing and reading on the chat page. ann is the host. Kim has a large screen and
// connects over loopback, where system notifications are allowed. Mia has a phone, and uses plain HTTP.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, afterEach, before, test } from "node:test";
import { Network, Terminal, until } from "./office.mjs";
import { button, complaints, desktop, field, go, host, join, launch, openTab, phone, row, say, sees, shoot, visit } from "./visitor.mjs";

const dir = mkdtempSync(path.join(tmpdir(), "zyre-chat-"));
const cable = new Network();
let browser, ann, kim, mia;

// spy runs in the page. It records sounds and system notifications, which a headless browser does not present.
function spy() {
  window.tones = 0;
  window.notifications = [];
  const { start } = OscillatorNode.prototype;
  OscillatorNode.prototype.start = function (when) {
    window.tones++;
    start.call(this, when);
  };
  window.Notification = class extends EventTarget {
    static get permission() {
      return localStorage.permission ?? "default";
    }
    static async requestPermission() {
      localStorage.permission = "granted";
    }
    constructor(title, { body }) {
      super();
      this.text = `${title}: ${body}`;
      window.notifications.push(this);
    }
    close() {
      this.isClosed = true;
    }
  };
}

const notified = (page) => page.evaluate(() => notifications.map((n) => n.text));
const tones = (page) => page.evaluate(() => tones);
const awaitNotifications = (page, count) => page.waitForFunction((n) => notifications.length >= n, count);
const awaitTitle = (page, title) => until(async () => (await page.title()) === title, () => `the title ${title}`);

// hide makes a page act as a background tab. Playwright keeps all pages visible and focused.
const hide = (page, isHidden) =>
  page.evaluate((value) => {
    Object.defineProperty(document, "hidden", { value, configurable: true });
    document.hasFocus = () => !value;
    document.dispatchEvent(new Event("visibilitychange"));
  }, isHidden);

async function joinAs(name, url, options) {
  const page = await visit(browser, "about:blank", options);
  await page.context().addInitScript(spy);
  await page.goto(url);
  await join(page, name);
  await field(page).waitFor();
  return page;
}

before(async () => {
  await cable.listen();
  ann = new Terminal(dir);
  ann.start(process.env.ZYRE, "chat", "--name", "ann", "--group", "office", "--interface", "lo", "--port", "-1",
    "--web", "127.0.0.1:0", "--web-host", host);
  const [, port, token] = await ann.sees(/http:\/\/127\.0\.0\.1:(\d+)\/\?token=(\w{26})/);
  cable.target = Number(port);
  browser = await launch();
  kim = await joinAs("Kim", `http://127.0.0.1:${cable.port}/?token=${token}`, { ...desktop, permissions: ["clipboard-read", "clipboard-write"] });
  mia = await joinAs("Mia", `http://${host}:${port}/?token=${token}`, phone);
});

afterEach(() => assert.deepEqual(complaints.splice(0), []));

after(async () => {
  await browser?.close();
  cable.close();
  try {
    await ann?.quit();
  } finally {
    ann?.close();
    rmSync(dir, { recursive: true, force: true });
  }
});

test("whispers and mentions notify, and other messages do not", async () => {
  await shoot(kim, "offer");
  await button(kim, "Turn on").click();
  await button(kim, "Turn on").waitFor({ state: "detached" });
  await say(mia, "Kim is watching this room.");
  await sees(kim, "is watching");
  await hide(kim, true);
  await say(mia, "Kimberly and Joachim are late.");
  await say(mia, "おはようKimさん");
  await awaitNotifications(kim, 1);
  await ann.enter("/msg Kim Do you have a minute?");
  await awaitNotifications(kim, 2);
  assert.deepEqual(await notified(kim), ["Mention in #office by Mia (guest of ann): おはようKimさん", "Whisper from ann: Do you have a minute?"]);
  assert.ok((await tones(kim)) > 0);
  assert.deepEqual(await kim.locator("mark").allTextContents(), ["Kim", "Kim"]);

  await kim.evaluate(() => notifications[1].dispatchEvent(new Event("click")));
  await hide(kim, false);
  await sees(kim, "a minute");
  await kim.waitForFunction(() => notifications[1].isClosed);
  await go(kim, "office");
});

test("plain HTTP has the sound, and offers no system notifications", async () => {
  assert.equal(await tones(mia), 0);
  await ann.enter("/msg Mia Your parcel is here.");
  await mia.waitForFunction(() => tones > 0);
  assert.deepEqual(await notified(mia), []);
  assert.equal(await button(mia, "Turn on").count(), 0);
});

test("a mention during an outage notifies after it, but not again after a reload", async () => {
  await go(kim, "ann");
  cable.cut();
  await kim.getByText("Offline,").waitFor();
  await say(mia, "kim, the printer is on fire");
  await say(mia, "Never mind.");
  await ann.sees(/Never mind/);
  cable.state = "up";
  await awaitNotifications(kim, 3);
  assert.match((await notified(kim))[2], /on fire$/);
  await kim.reload();
  await awaitTitle(kim, "(2) zyre chat");
  assert.deepEqual(await notified(kim), []);
});

test("tabs agree on unread counts and on muting, and only one notifies", async () => {
  const tab = await openTab(kim.context(), kim.url());
  await awaitTitle(tab, "(2) zyre chat");
  await hide(tab, true);
  await go(kim, "office");
  await awaitTitle(tab, "zyre chat");

  await button(kim, "Mute notifications").click();
  await button(tab, "Unmute notifications").waitFor();
  await ann.enter("/msg Kim This one is muted.");
  for (const page of [kim, tab]) await awaitTitle(page, "(1) zyre chat");
  await button(kim, "Unmute notifications").click();
  await button(tab, "Mute notifications").waitFor();
  await ann.enter("/msg Kim This one rings.");
  await awaitNotifications(kim, 1);
  assert.deepEqual(await notified(kim), ["Whisper from ann: This one rings."]);

  await kim.close();
  kim = tab;
  await ann.enter("/msg Kim The other tab takes over.");
  await awaitNotifications(tab, 1);
  assert.deepEqual(await notified(tab), ["Whisper from ann: The other tab takes over."]);
  await hide(tab, false);
  await go(tab, "office");
});

test("a room notifies of all messages, of mentions or of nothing, and a deletion withdraws the notification", async () => {
  await go(kim, "ann");
  await kim.evaluate(() => notifications.splice(0));
  await button(kim, "Settings").click();
  for (const [i, [level, text]] of [["Nothing", "Kim, @all: unheard"], ["Mentions", "Cake, @ALL!"], ["All messages", "Any news?"]].entries()) {
    await kim.getByLabel("Notifications for office").selectOption({ label: level });
    await say(mia, text);
    await kim.locator("nav .entry", { hasText: `office${i + 1} unread` }).waitFor();
  }
  await awaitNotifications(kim, 2);
  assert.deepEqual(await notified(kim), ["Mention in #office by Mia (guest of ann): Cake, @ALL!", "Message in #office by Mia (guest of ann): Any news?"]);
  await button(row(mia, "Any news?"), "Delete message").click();
  await button(mia, /^Delete$/).click();
  await kim.waitForFunction(() => notifications[1].isClosed);
  await button(kim, "Close").click();
  await go(kim, "office");
});

test("each sender has their own notification, and reading withdraws them all", async () => {
  await go(kim, "ann");
  await kim.evaluate(() => notifications.splice(0));
  await say(mia, "Kim, first");
  await awaitNotifications(kim, 1);
  await ann.enter("Kim, second");
  await awaitNotifications(kim, 2);
  await say(mia, "Kim, third");
  await awaitNotifications(kim, 3);
  assert.deepEqual(await kim.evaluate(() => notifications.map((n) => n.isClosed === true)), [true, false, false]);
  await go(kim, "office");
  await kim.waitForFunction(() => notifications.every((n) => n.isClosed));
});

test("Enter breaks the line on a phone, and never sends during composition", async () => {
  await field(mia).fill("one");
  await field(mia).press("Enter");
  await field(mia).pressSequentially("two");
  assert.equal(await field(mia).inputValue(), "one\ntwo");
  await button(mia, "Send").tap();
  await sees(kim, /one\ntwo/);

  await field(kim).fill("かんじ");
  await field(kim).dispatchEvent("keydown", { key: "Enter", isComposing: true });
  await field(kim).dispatchEvent("keydown", { key: "Enter", keyCode: 229 });
  assert.equal(await field(kim).inputValue(), "かんじ");
  await field(kim).press("Enter");
  await sees(mia, "かんじ");
});

test("links end where a reader expects", async () => {
  const links = {
    "https://example.org/wiki/Go_(game)": "https://example.org/wiki/Go_(game)",
    "(see https://example.org/a).": "https://example.org/a",
    "見てhttps://example.org/b。次": "https://example.org/b",
    "（https://example.org/東京）です": "https://example.org/東京",
    "https://example.org/c，好": "https://example.org/c",
    "http://printer:631/jobs?which=all!": "http://printer:631/jobs?which=all",
    "javascript:alert(1) https:// xhttp://example.org": undefined,
  };
  await say(kim, ["Links:", ...Object.keys(links)].join("\n"));
  await sees(mia, "Links:");
  const found = await row(mia, "Links:").locator("a").evaluateAll((all) => all.map((a) => a.getAttribute("href")));
  assert.deepEqual(found, Object.values(links).filter(Boolean));
});

test("a code block is copied exactly, also on plain HTTP", async () => {
  const code = `for i in 1 2; do\n\tcurl "https://example.org/$i" --output '<b>a very long file name</b>'\ndone`;
  await say(kim, `Run this:\n\`\`\`sh\n${code}\n\`\`\`\nand then \`\`\`make\`\`\``);
  for (const page of [kim, mia]) {
    await sees(page, "Run this:");
    assert.deepEqual(await page.locator(".code pre").allTextContents(), [code, "make"]);
    assert.deepEqual(await row(page, "Run this:").locator(".text").allTextContents(), ["Run this:", "and then "]);
    await shoot(page, "code");
    await kim.evaluate(() => navigator.clipboard.writeText(""));
    await button(page, "Copy").first().click();
    await button(page, "Copied").waitFor();
    await field(page).press("Control+V");
    assert.equal(await field(page).inputValue(), code);
  }
  assert.equal(await mia.locator(".list").evaluate((list) => list.scrollWidth <= list.clientWidth), true);
});
