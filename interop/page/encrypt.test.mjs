// Tests that two people encrypt their chat from the window, and that it stays encrypted. Their chats start as from
// the menu, without a terminal. The tests depend on each other, and run in order. run.sh sets ZYRE and CHROMIUM.
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, afterEach, before, test } from "node:test";
import { enter, inspectBoth, isEncrypted, reloads, shows, startAt, stop } from "./colleague.mjs";
import { freePort } from "./office.mjs";
import { button, complaints, confirm, go, inspect, join, launch, openTab, phone, row, say, sees, visit } from "./visitor.mjs";

const dir = mkdtempSync(path.join(tmpdir(), "zyre-encrypt-"));
const ann = { name: "ann", output: "" };
const bob = { name: "bob", output: "" };
let browser, port, passphrase;

const start = (person, ...args) => startAt({ dir, port, browser }, person, ...args);

before(async () => {
  port = String(await freePort());
  browser = await launch();
  await Promise.all([start(ann, "--web", "127.0.0.1:0"), start(bob)]);
});

afterEach(() => assert.deepEqual(complaints.splice(0), []));

after(async () => {
  await Promise.all([ann, bob].map(stop));
  await browser?.close();
  rmSync(dir, { recursive: true });
});

test("the host creates a passphrase, which all tabs follow and no guest does", async () => {
  const { page } = ann;
  await say(page, "Anybody can read this");
  await sees(bob.page, "Anybody can read this");
  const mia = await visit(browser, /"PAGE","url":"([^"]*)"/.exec(ann.output)[1], phone);
  await join(mia, "Mia");
  await shows(mia, "Not encrypted");
  assert.equal(await button(mia, "Encrypt").count(), 0);
  await shows(page, "Mia has joined");
  assert.equal(await button(page, /Hide this notice|No thanks/).count(), 1, "one banner at a time");
  await inspectBoth(page, "banner");

  await button(page, "Settings").click();
  await page.getByLabel("Start the chat when I log in").click();
  await page.locator("input:checked").waitFor();
  await page.keyboard.press("Escape");
  const tab = await openTab(page.context(), page.url());
  await shows(tab, "Not encrypted");
  await button(page, "Encrypt").click();
  await shows(page, "need a new link");
  await inspectBoth(page, "offer");
  await button(page, "Create a passphrase").click();
  passphrase = await page.locator(".passphrase").textContent();
  await inspectBoth(page, "created");
  await page.keyboard.press("Escape");
  await page.locator(".notices").getByText("You can still read the earlier history").waitFor();
  await inspectBoth(page, "notice");
  await sees(page, "Anybody can read this");
  await isEncrypted(tab);
  await tab.evaluate(() => (window.name = "share-passphrase")); // any site can name a tab that it opens
  await tab.reload();
  await isEncrypted(tab);
  assert.equal(await tab.getByRole("dialog").count(), 0, "another site cannot put the passphrase on the screen");
  await tab.close();
  await shows(mia, "Ask for a new link");
  await inspect(mia, "encrypt-guest");
  await mia.close();
});

test("a colleague enters it, and recovers from typos", async () => {
  const { page } = bob;
  await button(page, "I have it").click();
  await enter(page, passphrase.slice(0, -2));
  await shows(page, "with a typo");
  await inspectBoth(page, "typo");
  await reloads(page, () => button(page, "Use it anyway").click());
  await shows(page, "uses a different passphrase");
  await inspectBoth(page, "different");
  await button(page, "Show or change the passphrase").click();
  await page.getByText("Change the passphrase", { exact: true }).click();
  await reloads(page, () => enter(page, `  ${passphrase} \n`));
  await say(page, "Only we can read this");
  await sees(ann.page, "Only we can read this");
  await button(page, "Encryption").click();
  await page.getByText("Change the passphrase", { exact: true }).click();
  await button(page, "Use again").waitFor();
  assert.equal(await page.getByText(passphrase).isVisible(), false, "the passphrase shows only on request");
  await inspectBoth(page, "earlier");
});

test("both stay encrypted after a restart, and the passphrase is in no output", async () => {
  await Promise.all([ann, bob].map(stop));
  await Promise.all([start(ann), start(bob)]);
  await Promise.all([isEncrypted(ann.page), isEncrypted(bob.page)]);
  await sees(ann.page, "Only we can read this");
  await go(ann.page, "bob");
  await say(ann.page, "Still private");
  await row(ann.page, "Still private").getByText("delivered").waitFor();

  const items = path.join(dir, "ann/.config/autostart");
  const item = readFileSync(path.join(items, readdirSync(items)[0]), "utf8");
  assert.match(item, /--secret-file=.*window\.secret/);
  assert.equal([ann.output, bob.output, item].join().includes(passphrase.slice(0, 11)), false);
});

test("a new passphrase cancels an upload, which would otherwise reach the other mesh", async () => {
  const { page } = bob;
  await page.route("**/api/uploads/**", (route) => (route.request().method() === "PATCH" ? undefined : route.continue()));
  const isStalled = page.waitForRequest((request) => request.method() === "PATCH");
  await page.locator("input[type=file]").first().setInputFiles({ name: "salaries.txt", mimeType: "text/plain", buffer: Buffer.from("secret") });
  await confirm(page);
  await isStalled;
  const methods = [];
  page.on("request", (request) => request.url().includes("/api/uploads/") && methods.push(request.method()));
  await button(page, "Encryption").click();
  await page.getByText("Change the passphrase", { exact: true }).click();
  await enter(page, "another team has chosen these seven words");
  await button(page, "Continue").waitFor();
  await shows(page, "salaries.txt");
  assert.deepEqual(methods, ["DELETE"]);
  await reloads(page, () => button(page, "Continue").click());
});
