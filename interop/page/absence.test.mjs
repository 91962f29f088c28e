// Tests what the chat page shows when people are absent: an empty room, queued whispers, a missing message and a
// dismissed guest. The tests depend on each other, and run in order. run.sh runs them and sets ZYRE and CHROMIUM.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, afterEach, before, test } from "node:test";
import { freePort, until } from "./office.mjs";
import { button, complaints, desktop, go, inspect, join, launch, phone, row, say, sees, visit } from "./visitor.mjs";

const { ZYRE } = process.env;
const dir = mkdtempSync(path.join(tmpdir(), "zyre-absence-"));
const env = { HOME: dir, PATH: path.join(dir, "empty") };
const running = {};
let browser, mesh, own;

function start(name, ...args) {
  const child = spawn(ZYRE, ["chat", ...mesh, "--name", name, "--state", name, "--wait", "0s", ...args], { env, cwd: dir });
  child.output = "";
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding("utf8").on("data", (text) => (child.output += text));
  child.exited = once(child, "exit");
  running[name] = child;
}

async function stop(name) {
  running[name].kill();
  await running[name].exited;
  delete running[name];
}

const prints = (name, pattern) => until(() => pattern.exec(running[name].output), () => `${pattern} in:\n${running[name].output}`);
const types = (name, line) => running[name].stdin.write(`${line}\n`);
const shows = (text) => own.getByText(text).waitFor();
const hides = (text) => own.getByText(text).waitFor({ state: "detached" });

// openAnn starts ann's chat, and opens her window.
async function openAnn(...args) {
  await own?.close();
  start("ann", "--open", "--json", ...args);
  const [, url] = await prints("ann", /"url":"([^"]*open=\w+)"/);
  own = await visit(browser, url, desktop);
  await own.getByRole("heading", { level: 1, name: "CHAT" }).waitFor();
}

async function inspectBoth(name) {
  for (const { viewport } of [phone, desktop]) {
    await own.setViewportSize(viewport);
    await own.locator("aside").waitFor({ state: viewport === phone.viewport ? "detached" : "attached" });
    await inspect(own, `absence-${name}`);
  }
}

before(async () => {
  mesh = ["--interface", "lo", "--port", String(await freePort())];
  for (const file of ["old.secret", "office.secret"]) execFileSync(ZYRE, ["keygen", "--passphrase", file], { env, cwd: dir, stdio: "ignore" });
  browser = await launch();
});

afterEach(() => assert.deepEqual(complaints.splice(0), []));

after(async () => {
  await browser?.close();
  await Promise.all(Object.keys(running).map(stop));
  rmSync(dir, { recursive: true });
});

test("an empty room explains a different passphrase", async () => {
  await openAnn("--secret-file", "old.secret");
  await shows("No other chat was found");
  assert.equal(await own.getByText("Not encrypted").count(), 0);
  await inspectBoth("alone");
  start("eve", "--secret-file", "office.secret");
  await shows("uses a different passphrase");
  await inspectBoth("passphrase");
  await button(own, "About encryption").click();
  await shows("secured by --secret-file");
  assert.equal(await own.getByRole("dialog").getByRole("textbox").count(), 0);
  await own.keyboard.press("Escape");
  await button(own, "Technical details").click();
  await own.getByRole("dialog").getByText(/127\.0\.0\.1.*the passphrase differs/).waitFor();
  await inspectBoth("details");
  await stop("ann");
});

test("an unencrypted chat is marked, and only its host learns of an encrypted one", async () => {
  await openAnn("--secret-file=", "--web", "127.0.0.1:0");
  await shows("Not encrypted");
  await shows("There is an encrypted chat nearby");
  await say(own, "Is anybody there?");
  await row(own, "Is anybody there?").getByText("not received yet").waitFor();
  await inspectBoth("unreceived");

  const [, link] = await prints("ann", /"PAGE","url":"([^"]*)"/);
  const mia = await visit(browser, link, phone);
  await join(mia, "Mia");
  await sees(mia, "Is anybody there?");
  await hides("not received yet");
  await mia.getByText("Not encrypted").waitFor();
  assert.equal(await mia.getByText("nearby").count(), 0);
  await mia.close();
  await stop("eve");
});

test("a dismissed guest fails nobody's messages", async () => {
  start("bob");
  start("dan");
  await hides("nearby");
  await prints("bob", /dan is here/);
  await until(async () => {
    types("bob", "/peers");
    return running.bob.output.includes("Mia (guest of ann)");
  }, () => "Mia in bob's list");
  types("bob", "/with ann,Mia Who brings the cake?");
  await go(own, "bob, Mia");
  await sees(own, "Who brings the cake?");
  types("ann", "/kick Mia");
  await own.getByRole("navigation").getByRole("button", { name: /^Mia/ }).waitFor({ state: "detached" });
  for (const text of ["I do", "And the plates"]) {
    await say(own, text);
    await row(own, text).getByText("delivered").waitFor();
  }
  assert.equal(await own.getByText("Mia has left").count(), 1);
  assert.equal(await own.locator(".failure").count(), 0);
  await inspectBoth("dismissed");
});

test("a reply shows that the message before it is missing", async () => {
  await stop("ann");
  types("bob", "/with ann,dan Shall we move the meeting to ten?");
  await prints("dan", /move the meeting/);
  await stop("bob");
  types("dan", "/with ann,bob Yes, that works");
  await prints("dan", /Your whisper.*waiting/);
  await openAnn("--secret-file=");
  await go(own, "bob, dan");
  await shows("A message from bob has not arrived yet.");
  await inspectBoth("missing");
  start("bob");
  await sees(own, "move the meeting");
  await hides("has not arrived yet");
});

test("one click cancels the queue of somebody who is offline", async () => {
  await stop("dan");
  await go(own, "dan");
  for (const text of ["Call me", "It is about the invoice", "Never mind"]) await say(own, text);
  await shows("3 messages waiting for dan");
  await inspectBoth("queue");
  await button(own, "Cancel all").click();
  await hides("waiting for dan");
  await row(own, "Never mind").getByText("canceled").waitFor();
  await say(own, "Welcome back");
  await shows("1 message waiting for dan");
  await inspectBoth("canceled");
  start("dan");
  await prints("dan", /Welcome back/);
  assert.doesNotMatch(running.dan.output, /Call me|invoice|Never mind/);
  await hides("waiting for dan");
});
