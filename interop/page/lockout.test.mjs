// Tests an office in which three colleagues switch to a new passphrase in turn, and one stays behind. The tests depend
// on each other, and run in order. run.sh sets ZYRE and CHROMIUM.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, afterEach, before, test } from "node:test";
import { enter, reloads, shows, startAt, stop } from "./colleague.mjs";
import { freePort, until } from "./office.mjs";
import { button, complaints, go, inspect, join, launch, phone, say, sees, shoot, visit } from "./visitor.mjs";

const office = { dir: mkdtempSync(path.join(tmpdir(), "zyre-lockout-")) };
const [ann, bob, cat, dan, eve] = ["ann", "bob", "cat", "dan", "eve"].map((name) => ({ name, output: "" }));
const hint = "may have a new passphrase";
const invoices = Array.from({ length: 400 }, (_, i) => `Invoice ${i} is paid`);
let mia, annsPhone, firstLink;

const stateOf = ({ name }) => path.join(office.dir, name, "state");
const prints = (person, text) => until(() => person.output.includes(text), () => `${text} in:\n${person.output}`);
const guestLink = () => [...ann.output.matchAll(/"PAGE","url":"([^"]*)"/g)].at(-1)[1];
const dialog = (page) => page.getByRole("dialog");
const startDan = () => startAt(office, dan, "--state", stateOf(dan), "--group", "CHAT", "--group", "empty");

// startEve starts a script, which has no window.
function startEve() {
  const env = { HOME: path.join(office.dir, "eve"), ZYRE_INTERFACE: "lo", ZYRE_PORT: office.port };
  eve.chat = spawn(process.env.ZYRE, ["chat", "--name", "eve", "--state", stateOf(eve)], { env });
  eve.exited = once(eve.chat, "exit");
  for (const stream of [eve.chat.stdout, eve.chat.stderr]) stream.on("data", (text) => (eve.output += text));
}

async function showWays(page) {
  await button(page, "Encryption").click();
  await page.getByText("Change the passphrase", { exact: true }).click();
}

before(async () => {
  office.port = String(await freePort());
  office.browser = await launch();
  for (const person of [ann, bob, cat, dan, eve]) {
    mkdirSync(stateOf(person), { recursive: true, mode: 0o700 });
    writeFileSync(path.join(stateOf(person), "window.secret"), "the office has chosen these seven words\n", { mode: 0o600 });
  }
  const web = `127.0.0.1:${await freePort()}`;
  startEve();
  await Promise.all([
    startAt(office, ann, "--state", stateOf(ann), "--web", web),
    ...[bob, cat].map((person) => startAt(office, person, "--state", stateOf(person))),
    startDan(),
  ]);
  firstLink = guestLink();
  mia = await visit(office.browser, firstLink, phone);
  await join(mia, "Mia");
  await button(ann.page, "Devices").click();
  await button(ann.page, "Add a device").click();
  annsPhone = await visit(office.browser, await ann.page.locator(".link-code code").first().textContent(), phone);
  await button(annsPhone, "Add this device").click();
  await shows(ann.page, "was added.");
  await ann.page.keyboard.press("Escape");
});

afterEach(() => assert.deepEqual(complaints.splice(0), []));

after(async () => {
  await Promise.all([ann, bob, cat, dan, eve].map(stop));
  await office.browser?.close();
  rmSync(office.dir, { recursive: true });
});

test("the window, a phone and a guest find every match, and a hit names its private conversation", async () => {
  await Promise.all(["ann", "bob", "cat", "dan"].map((name) => prints(eve, `${name} is here`)));
  // A page that is still loading would open at the first unread invoice, and stay there.
  eve.chat.stdin.write("Good morning\n");
  await Promise.all([ann.page, annsPhone, mia].map((page) => sees(page, "Good morning")));
  eve.chat.stdin.write(`${invoices.join("\n")}\n/with ann,bob Who brings the cake?\n`);
  await button(ann.page.getByRole("navigation"), /^(bob, eve|eve, bob)/).waitFor();
  await Promise.all([ann.page, annsPhone, mia].map(async (page) => {
    await sees(page, invoices.at(-1));
    await button(page, "Search").click();
    await page.getByLabel("Words to search").fill("invoice");
    await shows(page, "The latest 50 messages. Scroll for more.");
    if (page === mia) await inspect(page, "search-more");
    const isComplete = () => page.locator(".found").evaluate((list) => {
      list.scrollTop = list.scrollHeight;
      return list.querySelector(".more") === null;
    });
    await until(isComplete, () => "the end of the list");
    await shows(page, "400 messages, newest first");
    assert.deepEqual(await page.locator(".found .text").allTextContents(), [...invoices].reverse());
  }));
  await shoot(ann.page, "search-all");
  await ann.page.getByLabel("Words to search").fill("cake");
  await shows(dialog(ann.page), /private conversation with (bob, eve|eve, bob)/);
  await shoot(ann.page, "search-party");
  await Promise.all([ann.page, mia].map((page) => page.getByRole("button", { name: "Close" }).click()));
  await stop(eve);
  await go(mia, "Notes to self");
  await say(mia, "My bus leaves at six");
  await sees(mia, "My bus leaves at six");
});

test("the one who stays behind gets one hint, which is the same in an empty room", async () => {
  await ann.page.setViewportSize(phone.viewport);
  await showWays(ann.page);
  await button(ann.page, "Create a new passphrase").click();
  const isWhole = (question) => question.nextElementSibling.getBoundingClientRect().bottom <= question.closest("dialog").getBoundingClientRect().bottom;
  await until(() => ann.page.getByText("stop working for good").evaluate(isWhole), () => "the whole question");
  await inspect(ann.page, "create-question");
  await reloads(ann.page, () => button(ann.page, "Create it").click());
  const passphrase = await ann.page.locator(".passphrase").first().textContent();
  await ann.page.keyboard.press("Escape");

  await shows(dan.page, hint);
  await go(dan.page, "empty");
  await shows(dan.page, hint);
  assert.equal(await dan.page.getByText("typo").count(), 0);
  await shoot(dan.page, "hint-empty-room");
  await button(dan.page, "Hide this hint").click();
  await dan.page.getByText(hint).waitFor({ state: "detached" });
  for (const { page } of [bob, cat]) {
    await button(page, "I have it").click();
    await reloads(page, () => enter(page, passphrase));
  }

  // The script starts after Dan's next login, so its hint shows that his chat has had time to find the others.
  await stop(dan);
  await startDan();
  startEve();
  await prints(eve, hint);
  assert.equal(await dan.page.getByText(new RegExp(`${hint}|typo`)).count(), 0);
  assert.equal(dan.output.split(hint).length - 1, 1);
  await Promise.all([bob, cat, dan, eve].map(stop));
});

test("going back to a passphrase lets in neither its link nor its devices, and the guest keeps her notes", async () => {
  await showWays(ann.page);
  await shows(ann.page, /Last used on \w+ \d+, \d{4} at/);
  await shoot(ann.page, "dates");
  await button(ann.page, "Use again").click();
  await reloads(ann.page, () => button(ann.page, "Go back to it").click());
  await until(() => ann.output.split('"PAGE"').length > 3, () => `a third link in:\n${ann.output}`);
  assert.notEqual(guestLink(), firstLink);
  assert.equal((await fetch(firstLink)).status, 403);
  for (const page of [annsPhone, mia]) assert.equal((await page.goto(new URL(firstLink).origin)).status(), 403);

  await annsPhone.goto(guestLink());
  await annsPhone.getByLabel("Your name").waitFor();
  await mia.goto(guestLink());
  await go(mia, "Notes to self");
  await sees(mia, "My bus leaves at six");
});

test("after a change that has failed, the window does not offer the old passphrase as the new one", async () => {
  await showWays(ann.page);
  const list = path.join(stateOf(ann), "window-all.secret");
  rmSync(list);
  mkdirSync(list);
  await button(ann.page, "Create a new passphrase").click();
  await button(ann.page, "Create it").click();
  await shows(ann.page, "nothing has changed");
  await ann.page.reload();
  await button(ann.page, "Encryption").waitFor();
  assert.equal(await dialog(ann.page).count(), 0);
});
