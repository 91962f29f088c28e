// Tests the page of zyre chat --web in headless Chromium. ann is the host, with her chat in tmux. Mia is a
// guest with a phone, and bob one with a large screen. The tests depend on each other, and run in order.
// run.sh runs them and sets ZYRE and CHROMIUM. These are optional:
//
//   OFFLINE      the seconds for which the phone has no network
//   SCREENSHOTS  a directory for screenshots
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, afterEach, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { drawings, Network, picture, Terminal, until } from "./office.mjs";
import { button, choose, complaints, confirm, desktop, field, go, host, join, launch, phone, row, say, sees, shoot, showMenu, visit } from "./visitor.mjs";

const { ZYRE, OFFLINE = "2" } = process.env;
const dir = mkdtempSync(path.join(tmpdir(), "zyre-chat-"));
const wifi = new Network();
const cable = new Network();
let browser, ann, mia, bob, token;

async function startChat() {
  ann.start(ZYRE, "chat", "--name", "ann", "--group", "office", "--state", path.join(dir, "state"),
    "--interface", "lo", "--port", "-1", "--web", "127.0.0.1:0", "--web-host", host);
  const link = await ann.sees(/http:\/\/127\.0\.0\.1:(\d+)\/\?token=(\w{26})/);
  wifi.target = Number(link[1]);
  cable.target = Number(link[1]);
  return link[2];
}

const linkOver = (network) => `http://${host}:${network.port}/?token=${token}`;

async function rename(page, name) {
  await showMenu(page);
  await button(page, "Change your name").click();
  await page.getByLabel("Your name", { exact: true }).fill(name);
  await button(page, "Save").click();
  await page.locator("dialog").waitFor({ state: "detached" });
}

async function attach(page, name, buffer) {
  await choose(page, { name, buffer, mimeType: "application/octet-stream" });
  await confirm(page);
}

const showsPicture = (page, name) =>
  until(() => page.getByAltText(name).evaluate((img) => img.complete && img.naturalWidth === 900), () => name);

before(async () => {
  await wifi.listen();
  await cable.listen();
  ann = new Terminal(dir);
  token = await startChat();
  browser = await launch();
  mia = await visit(browser, linkOver(wifi), phone);
  bob = await visit(browser, linkOver(cable), desktop);
});

afterEach(() => assert.deepEqual(complaints.splice(0), []));

after(async () => {
  await browser?.close();
  wifi.close();
  cable.close();
  try {
    await ann?.quit();
  } finally {
    ann?.close();
    rmSync(dir, { recursive: true, force: true });
  }
});

test("two guests and the terminal talk", async () => {
  await ann.enter("Good morning. We move to the third floor on Friday.");
  await mia.getByText("plain HTTP can be read").waitFor();
  assert.equal(await mia.evaluate(() => isSecureContext), false);
  await shoot(mia, "join");
  await shoot(bob, "join");
  await join(mia, "ANN");
  await mia.getByText("The name ANN is already taken").waitFor();
  await join(mia, "Mia");
  await sees(mia, "third floor");
  await join(bob, "bob");
  await field(bob).fill("Two things to do before then:");
  await field(bob).press("Shift+Enter");
  await field(bob).pressSequentially("label your screen, and empty your desk");
  await field(bob).press("Enter");
  await row(mia, "empty your desk").getByText("guest of ann").waitFor();
  assert.match(await row(mia, "empty your desk").innerText(), /then:\nlabel/);
  await field(mia).fill("Is there a plan of the new floor?");
  await button(mia, "Send").tap();
  await sees(bob, "Is there a plan");
  await ann.sees(/Mia.*guest of ann.*Is there a plan/);
});

test("a photo goes each way", async () => {
  writeFileSync(path.join(dir, "third-floor.png"), await picture(browser, drawings.plan, "png"));
  await ann.enter("/file third-floor.png");
  await showsPicture(mia, "third-floor.png");
  await showsPicture(bob, "third-floor.png");
  await ann.enter("Mia, your desk is the one by the window.");
  await mia.locator(".mention mark", { hasText: "Mia" }).waitFor();
  await say(mia, "Lovely, thank you!");
  await say(bob, "I will bring boxes tomorrow.");
  await sees(mia, "bring boxes");
  await sees(bob, "Lovely");
  await shoot(mia, "room");
  await shoot(bob, "room");

  const photo = await picture(browser, drawings.board, "jpeg");
  await attach(mia, "board.jpg", photo);
  await showsPicture(bob, "board.jpg");
  await showsPicture(mia, "board.jpg");
  assert.match(await mia.getByAltText("board.jpg").getAttribute("src"), /^blob:/);
  await mia.getByAltText("board.jpg").click();
  await mia.locator("dialog[open]").waitFor();
  await mia.evaluate(() => history.back());
  await mia.locator("dialog").waitFor({ state: "detached" });
  await ann.sees(/board\.jpg/);
  await ann.enter("/get");
  const saved = () => readdirSync(dir, { recursive: true }).find((name) => name.endsWith("board.jpg"));
  await until(() => saved() && readFileSync(path.join(dir, saved())).equals(photo), () => `the photo:\n${ann.screen()}`);
});

test("whispers reach only their receiver", async () => {
  await go(bob, "Mia");
  await say(bob, "Shall we get a cake for ann?");
  await row(bob, "cake").getByText("delivered").waitFor();
  await attach(bob, "bakery.txt", Buffer.from("lemon or chocolate"));
  await ann.enter("/msg bob The key is in my drawer.");
  await button(mia, /Rooms and people.*2.*unread/).click();
  await shoot(mia, "menu");
  await mia.keyboard.press("Escape");
  await mia.locator("dialog").waitFor({ state: "detached" });
  await go(mia, "bob");
  await sees(mia, "cake");
  const download = mia.waitForEvent("download");
  await mia.getByRole("link", { name: "bakery.txt" }).tap();
  assert.equal(readFileSync(await (await download).path(), "utf8"), "lemon or chocolate");
  await say(mia, "Yes, lemon.");
  await sees(bob, "Yes, lemon.");
  await shoot(mia, "whisper");
  await shoot(bob, "whisper");
  await go(bob, "ann");
  await sees(bob, "my drawer");
  await say(bob, "Found it.");
  await ann.sees(/Found it/);
  assert.doesNotMatch(ann.screen(), /cake|bakery|lemon/);
  await button(mia, "Search").click();
  await mia.getByRole("searchbox").fill("drawer");
  await mia.getByText("No message has all these words.").waitFor();
  await mia.getByRole("searchbox").fill("desk");
  await button(mia, /empty your desk/).waitFor();
  await shoot(mia, "search");
  await button(mia, /empty your desk/).click();
  await mia.locator(".sought", { hasText: "empty your desk" }).waitFor();
  await button(mia, "Latest").click();
});

test("a whisper command stays in the box", async () => {
  for (const text of ["/w ann psst", " \u200b/MSG ann psst", "\u3164/whisper\nann psst"]) {
    await say(mia, text);
    await mia.getByText("To whisper, tap a person").waitFor();
    assert.equal(await field(mia).inputValue(), text);
  }
  await shoot(mia, "command");
  await say(mia, "/work is full");
  await ann.sees(/work is full/);
  assert.doesNotMatch(ann.screen(), /psst/);
});

test("a draft outlasts its room", async () => {
  await ann.enter("/join tea");
  await go(mia, "tea");
  await field(mia).fill("Green or bl");
  await ann.enter("/leave tea");
  await mia.getByRole("status").getByText("The host has left the room tea.").waitFor();
  await mia.locator(".unsent", { hasText: "Green or bl" }).waitFor();
  assert.equal(await field(mia).inputValue(), "");
  await shoot(mia, "left");
  await button(mia, "Discard").click();
});

test("a guest who is offline misses nothing, and what she wrote arrives once", async () => {
  await go(bob, "office");
  wifi.state = "deaf";
  await say(mia, "I am in the elevator.");
  await sees(bob, "elevator");
  wifi.cut();
  const outage = sleep(1000 * Number(OFFLINE));
  await mia.getByText("Offline,").waitFor();
  await say(mia, "No signal down here.");
  await ann.enter("Lunch is at noon.");
  await sees(bob, "Lunch");
  await go(bob, "Mia");
  await bob.getByText("Whisper · away").waitFor();
  await say(bob, "Where are you?");
  await row(bob, "Where are you?").getByText("held").waitFor();
  await shoot(mia, "offline");
  await outage;
  wifi.state = "up";
  await sees(mia, "Lunch");
  await sees(mia, "No signal");
  await mia.getByRole("heading", { name: "New" }).waitFor();
  await shoot(mia, "back");
  await row(bob, "Where are you?").getByText("delivered").waitFor();
  await go(bob, "office");
  await sees(bob, "No signal");
  for (const page of [mia, bob]) assert.equal(await row(page, "elevator").count(), 1);
  await go(mia, "bob");
  await sees(mia, "Where are you?");
  await go(mia, "office");
});

test("bad input stays text", async () => {
  const markup = '<img src=x onerror="alert(1)"><b>bold</b>';
  await rename(bob, "<i>bob</i>");
  await say(bob, `${markup} \x1b[2J \u202edesrever ${"w".repeat(200)}`);
  await sees(mia, markup);
  assert.match(await row(mia, markup).innerText(), /<i>bob<\/i>[\s\S]*\[2J \\u202edesrever/);
  await say(bob, "مرحبا بالجميع!\nשלום לכולם!");
  await attach(bob, "<b>\u202egnp.svg", Buffer.from('<svg xmlns="http://www.w3.org/2000/svg" onload="alert(1)"/>'));
  await sees(mia, "<b>\\u202egnp.svg");
  assert.equal(await mia.locator(".row b, .row i, .text img").count(), 0);
  assert.equal(await mia.locator(".list").evaluate((list) => list.scrollWidth <= list.clientWidth), true);
  await shoot(mia, "bad");
  await field(mia).evaluate((area) => {
    const clipboardData = new DataTransfer();
    clipboardData.setData("text/plain", "a line of a long log\n".repeat(50_000));
    area.dispatchEvent(new ClipboardEvent("paste", { clipboardData, cancelable: true }));
  });
  await mia.getByText("This text is too long").waitFor();
  await shoot(mia, "long");
  await button(mia, "Send as a file").click();
  await sees(bob, "message.txt");
});

test("a long history is read in parts", async () => {
  const lines = Array.from({ length: 700 }, (_, i) => `line ${i} of the log`);
  await ann.quit();
  const script = `"$0" chat --name ann --group office --state state --interface lo --port -1 --wait 1ms <lines`;
  writeFileSync(path.join(dir, "lines"), `${lines.join("\n")}\n`);
  ann.start("sh", "-c", script, ZYRE);
  await ann.ended();
  assert.equal(await startChat(), token);

  await sees(bob, lines[0]);
  const seen = new Set();
  await until(async () => {
    const shown = await bob.locator(".row .text").allTextContents();
    assert.ok(shown.length <= 500, `${shown.length} messages are in the page`);
    for (const text of shown) seen.add(text);
    await bob.locator(".list").evaluate((list) => list.scrollBy(0, 1e6));
    return seen.has(lines.at(-1));
  }, () => "the last line");
  assert.deepEqual(lines.filter((line) => !seen.has(line)), []);
  await until(async () => {
    await bob.locator(".list").evaluate((list) => list.scrollTo(0, 0));
    return row(bob, "Good morning.").count();
  }, () => "the first message");
});

test("a page follows a flood with few rows, and still sends", async () => {
  await ann.quit();
  const chat = `"$0" chat --name ann --group office --state state --interface lo --port -1 --json --web 127.0.0.1:0 --web-host ${host}`;
  await bob.getByText(/is sent (later|when it is back)/).waitFor();
  ann.start("sh", "-c", `(read go; seq -f 'flood %g.' 3000; cat) | ${chat} | grep --line-buffered -e PAGE -e afloat`, ZYRE);
  cable.target = Number((await ann.sees(/127\.0\.0\.1:(\d+)\//))[1]);
  await bob.getByText(/^\d+ here$/).waitFor();
  await ann.enter("open the gates");
  await say(bob, "Still afloat.");
  await ann.sees(/Still afloat/);
  await until(async () => {
    const shown = await bob.locator(".row:not(.unsent) .text").allTextContents();
    assert.ok(shown.length <= 500, `${shown.length} messages are in the page`);
    await bob.evaluate(() => document.querySelector(".jump")?.click()); // a page that connects stops at the first unread
    return shown.includes("flood 3000.");
  }, () => "the end of the flood");
  ann.tmux("send-keys", "C-c");
  await ann.ended();
  await startChat();
});

test("a guest who opens the link again has her seat, until she is dismissed", async () => {
  await mia.goto(linkOver(wifi));
  await field(mia).waitFor();
  assert.doesNotMatch(mia.url(), /token/);
  await rename(mia, "Maria");
  await ann.enter("/kick Maria");
  await mia.getByText(/has dismissed you/).waitFor();
  await shoot(mia, "dismissed");
  assert.equal((await mia.reload()).status(), 403);
});
