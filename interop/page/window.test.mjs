// Tests zyre chat --open and linked devices in headless Chromium. ann starts her chat without a terminal, as a
// desktop entry does. bob chats from a script, and Mia is ann's guest. The tests depend on each other, and run
// in order. run.sh runs them and sets ZYRE and CHROMIUM. BROWSER is a stub that records the URL.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, afterEach, before, test } from "node:test";
import { drawings, freePort, picture, until } from "./office.mjs";
import { button, complaints, confirm, desktop, field, go, join, launch, openTab, phone, say, sees, shoot, showMenu, visit } from "./visitor.mjs";

const { ZYRE } = process.env;
const dir = mkdtempSync(path.join(tmpdir(), "zyre-window-"));
const opened = path.join(dir, "opened");
const env = { HOME: dir, PATH: path.join(dir, "empty"), BROWSER: path.join(dir, "browser") };
const android = { ...phone, userAgent: "Mozilla/5.0 (Linux; Android 14) AppleWebKit/537.36 Chrome/130.0 Mobile Safari/537.36" };
let browser, mesh, ann, bob, own, annsPhone, mia, guestLink;

function start(stdin, ...args) {
  const child = spawn(ZYRE, ["chat", ...mesh, ...args], { env, stdio: [stdin, "pipe", "inherit"] });
  child.output = "";
  child.stdout.setEncoding("utf8").on("data", (text) => (child.output += text));
  child.exited = once(child, "exit");
  return child;
}

const prints = (child, text) => until(() => child.output.includes(text), () => `${text} in:\n${child.output}`);

// nextURL returns the next URL that the chat passes to the browser.
async function nextURL() {
  const url = await until(() => existsSync(opened) && readFileSync(opened, "utf8").trim(), () => "the browser");
  rmSync(opened);
  return url;
}

function startAnn() {
  ann = start("ignore", "--open", "--name", "ann");
  return nextURL();
}

const dialog = (page) => page.getByRole("dialog");
const shownLink = (page) => page.locator(".link-code .address code").textContent();
const heading = (page, name) => page.getByRole("heading", { level: 1, name }).waitFor();

async function tool(page, name) {
  await showMenu(page);
  await page.getByRole("button", { name, exact: true }).click();
}

async function close(page) {
  await button(dialog(page), "Close").click();
  await dialog(page).waitFor({ state: "detached" });
}

// shootBoth checks that the own window fits both screen sizes.
async function shootBoth(name) {
  for (const { viewport } of [phone, desktop]) {
    await own.setViewportSize(viewport);
    await own.locator("aside").waitFor({ state: viewport === phone.viewport ? "detached" : "attached" });
    const overflowing = await own.locator("html, .manage").evaluateAll((all) => all.filter((e) => e.scrollWidth > e.clientWidth).length);
    assert.equal(overflowing, 0, `${name} is wider than ${viewport.width} px`);
    await shoot(own, `window-${name}`);
  }
}

before(async () => {
  writeFileSync(env.BROWSER, `#!/bin/sh\necho "$1" >'${opened}'\n`, { mode: 0o755 });
  mesh = ["--interface", "lo", "--port", String(await freePort())];
  browser = await launch();
  bob = start("pipe", "--name", "bob", "--group", "CHAT", "--group", "design", "--state", path.join(dir, "bob"));
});

afterEach(() => assert.deepEqual(complaints.splice(0), []));

after(async () => {
  await browser?.close();
  for (const child of [ann, bob].filter(Boolean)) {
    child.kill();
    await child.exited;
  }
  rmSync(dir, { recursive: true });
});

test("the window opens once, without a cookie, and survives a reload", async () => {
  const url = await startAnn();
  own = await visit(browser, url, desktop);
  await heading(own, "CHAT");
  assert.equal(new URL(own.url()).search, "");
  assert.deepEqual(await own.context().cookies(), []);

  const intruder = await visit(browser, url, phone);
  await intruder.getByText("This link has expired or was already used").waitFor();
  await shoot(intruder, "window-used");
  await intruder.goto(new URL("/", url).href);
  await intruder.getByText("This window is not signed in").waitFor();
  await intruder.context().close();

  await own.reload();
  const tab = await openTab(own.context(), own.url());
  await heading(tab, "CHAT");
  await tab.close();
});

test("a window that may not notify tells the chat while it is in the background", async () => {
  const reported = await own.evaluate(() =>
    ["blur", "focus"].map((type) => {
      const { send } = WebSocket.prototype;
      let frame;
      WebSocket.prototype.send = (text) => (frame = JSON.parse(text));
      document.hasFocus = () => type === "focus";
      dispatchEvent(new Event(type));
      delete document.hasFocus;
      WebSocket.prototype.send = send;
      return frame?.silent;
    }),
  );
  assert.deepEqual(reported, [true, false]);
});

test("ann chats under her own name, and her output has no messages", async () => {
  await prints(bob, "ann is here");
  await say(own, "Good morning! The floor plan is ready.");
  await prints(bob, "ann: Good morning!");
  const buffer = await picture(browser, drawings.plan, "png");
  await own.locator("input[type=file]").first().setInputFiles({ name: "plan.png", mimeType: "image/png", buffer });
  await confirm(own);
  await prints(bob, "plan.png");
  await own.locator(".unsent").waitFor({ state: "detached" });
  await own.reload(); // the picture now comes from the server
  await own.waitForFunction(() => document.querySelector(".row img")?.naturalWidth > 0);

  bob.stdin.write("Looks good to me.\n/w ann Lunch at noon?\n");
  await sees(own, "Looks good to me.");
  await button(own, /^bob.*1 unread/).waitFor();
  await shootBoth("room");
  assert.doesNotMatch(ann.output, /Lunch|Looks good/);
});

test("running the command again opens the same chat, whose unread marks all windows share", async () => {
  execFileSync(ZYRE, ["chat", ...mesh, "--open"], { env, stdio: "ignore" });
  const other = await visit(browser, await nextURL(), phone);
  await sees(other, "Looks good to me.");
  await showMenu(other);
  await button(other, /^bob.*1 unread/).waitFor();
  await shoot(other, "window-menu");
  await go(own, "bob");
  await sees(own, "Lunch at noon?");
  await button(other, /^bob.*unread/).waitFor({ state: "detached" });
  await other.context().close();
});

test("ann joins, creates and leaves rooms", async () => {
  await tool(own, "Join or leave rooms");
  await button(own, "Join design").waitFor();
  await shootBoth("rooms");
  await button(own, "Join design").click();
  await heading(own, "design");
  await tool(own, "Join or leave rooms");
  await own.getByLabel("Room name").fill("x".repeat(300));
  await own.keyboard.press("Enter");
  await dialog(own).getByRole("alert").waitFor();
  await own.getByLabel("Room name").fill("lunch");
  await own.keyboard.press("Enter");
  await heading(own, "lunch");
  await go(own, "CHAT");
  await tool(own, "Join or leave rooms");
  await button(own, "Leave lunch").click();
  await button(own, "Leave lunch").waitFor({ state: "detached" });
  await close(own);
});

test("ann invites a guest, and gets a hint on her own guest link", async () => {
  await tool(own, "Guests");
  await button(own, "Start the page for guests").click();
  const first = await shownLink(own);
  await button(own, "New link").click();
  guestLink = await until(async () => (await shownLink(own)) !== first && shownLink(own), () => "a new link");
  assert.equal((await fetch(first)).status, 403);

  mia = await visit(browser, guestLink, android);
  await join(mia, "ann");
  await mia.getByText("run zyre chat --open for your own window").waitFor();
  await shoot(mia, "window-hint");
  await join(mia, "Mia");
  await button(own, "Dismiss Mia").waitFor();
  await shootBoth("guests");
  await close(own);
  await own.getByText("Mia has joined as your guest.").waitFor();
  await shootBoth("notice");
  const sam = await visit(browser, guestLink, android);
  await join(sam, "Sam");
  await own.getByText("Mia has joined as your guest.").waitFor({ state: "detached" });
  await sam.close();
  await button(own, "Hide this notice").click();
  await own.getByText("Sam has joined as your guest.").waitFor({ state: "detached" });
  await tool(own, "Guests");
  await button(own, "Dismiss Sam").click();
  await button(own, "Dismiss Sam").waitFor({ state: "detached" });
  await close(own);
});

test("ann's phone chats as ann, but manages nothing", async () => {
  await tool(own, "Devices");
  await button(own, "Add a device").click();
  const link = await shownLink(own);
  await shootBoth("device-link");
  annsPhone = await visit(browser, link, android);
  await heading(annsPhone, "Continue as ann?");
  await shoot(annsPhone, "device-offer");
  await button(annsPhone, "Add this device").click();
  await own.getByText("Chrome on Android was added.").waitFor();
  await shootBoth("devices");
  await close(own);
  assert.equal((await fetch(link)).status, 403);

  await go(annsPhone, "bob");
  await sees(annsPhone, "Lunch at noon?");
  await say(annsPhone, "Yes, see you there.");
  await prints(bob, "ann whispers: Yes, see you there.");
  await showMenu(annsPhone);
  assert.equal(await button(annsPhone, /Guests|Devices|Quit|Join or leave|Change your name/).count(), 0);
  await shoot(annsPhone, "device-menu");
  await close(annsPhone);
});

test("a guest adds a laptop, and removes her phone from there", async () => {
  await tool(mia, "Devices");
  await button(mia, "Add a device").click();
  const lostPhone = mia;
  mia = await visit(browser, await shownLink(lostPhone), desktop);
  await button(mia, "Add this device").click();
  await go(mia, "CHAT");
  await say(mia, "Hello from my laptop");
  await prints(bob, "Mia (guest of ann): Hello from my laptop");
  await tool(mia, "Devices");
  await shoot(mia, "guest-devices");
  await button(mia, "Remove Chrome on Android").click();
  await heading(lostPhone, "This device was removed");
  await shoot(lostPhone, "device-removed");
  await close(mia);
});

test("after Quit and a new start, the devices and the old tab work again", async () => {
  await tool(own, "Quit");
  await shootBoth("quit");
  await button(dialog(own), "Quit").click();
  await heading(own, "The chat has ended");
  assert.deepEqual(await ann.exited, [0, null]);

  const tab = await openTab(own.context(), await startAnn());
  await field(tab).waitFor();
  await tab.close();
  await go(own, "CHAT");
  await go(annsPhone, "CHAT");
  await say(annsPhone, "Back again");
  await sees(own, "Back again");
  await sees(mia, "Back again");
});

test("ann removes her phone and dismisses Mia", async () => {
  await tool(own, "Devices");
  await button(own, "Remove Chrome on Android").click();
  await heading(annsPhone, "This device was removed");
  await close(own);
  await tool(own, "Guests");
  assert.equal(await shownLink(own), guestLink);
  await button(own, "Dismiss Mia").click();
  await heading(mia, "You are no longer a guest");
  await button(own, "Stop the page").click();
  await button(own, "Start the page for guests").waitFor();
});
