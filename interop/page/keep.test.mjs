// Tests the setting for how long messages are kept, in the own window of a chat with a history from last year.
// run.sh runs it and sets ZYRE and CHROMIUM.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, afterEach, before, test } from "node:test";
import { freePort, until } from "./office.mjs";
import { button, complaints, desktop, inspect, launch, phone, row, sees, showMenu, visit } from "./visitor.mjs";

const { ZYRE } = process.env;
const dir = mkdtempSync(path.join(tmpdir(), "zyre-keep-"));
const env = { HOME: dir };
const count = 1200;
let browser, port;

before(async () => {
  port = String(await freePort());
  browser = await launch();
});

afterEach(() => assert.deepEqual(complaints.splice(0), []));

after(async () => {
  await browser.close();
  rmSync(dir, { recursive: true });
});

const command = (state, ...args) => [
  "chat",
  "--interface",
  "lo",
  "--port",
  port,
  "--name",
  "ann",
  "--wait",
  "1ms",
  "--state",
  state,
  ...args,
];
const script = (state, input, ...args) => execFileSync(ZYRE, command(state, ...args), { env, input, encoding: "utf8" });

// writeHistory stores messages from a year ago, and one from today. A room that was left ages by the local clock alone.
function writeHistory(state) {
  const lines = Array.from({ length: count }, (_, i) => `old message ${i + 1}.\n`);
  script(state, `${lines.join("")}/join TEA\n/leave CHAT\n`);
  const file = path.join(state, "open", "history.jsonl");
  const aged = readFileSync(file, "utf8").replace(/"at":(\d+)/g, (_, at) => `"at":${at - 300 * 86_400_000}`);
  writeFileSync(file, aged);
  script(state, "/join CHAT\n/leave TEA\nwritten today\n", "--keep", "forever");
}

async function openWindow(t, state, screen) {
  const chat = spawn(ZYRE, command(state, "--open", "--json"), { env, stdio: ["pipe", "pipe", "ignore"] });
  const exited = once(chat, "exit");
  let output = "";
  chat.stdout.setEncoding("utf8").on("data", (text) => (output += text));
  const [, url] = await until(
    () => output.match(/"WINDOW","url":"([^"]+)"/),
    () => "the window's URL",
  );
  const page = await visit(browser, url, screen);
  const quit = async () => {
    await page.context().close();
    chat.kill();
    await exited;
  };
  t.after(quit);
  return { page, quit };
}

for (const screen of [phone, desktop]) {
  test(`shortening the history says how much goes, at ${screen.viewport.width} px`, async (t) => {
    const state = path.join(dir, String(screen.viewport.width));
    writeHistory(state);
    const { page, quit } = await openWindow(t, state, screen);
    await sees(page, "written today");
    await until(
      async () => {
        await page.locator(".list").evaluate((list) => list.scrollTo(0, -list.scrollHeight));
        return (await row(page, "old message 1.").count()) > 0;
      },
      () => "the oldest message",
    );
    await page.getByText("Messages are kept forever here").waitFor();

    await showMenu(page);
    await button(page, "Settings").click();
    const select = page.getByRole("combobox", { name: "Keep messages" });
    assert.equal(await select.inputValue(), "forever");
    await inspect(page, "keep");

    await select.selectOption("365 days");
    await page.getByText("This deletes no messages now.").waitFor();
    await inspect(page, "keep-harmless");
    await select.selectOption("90 days");
    await page.getByText("permanently deletes 1,200 older messages").waitFor();
    await inspect(page, "keep-shorter");
    await button(page, "Cancel").click();
    assert.equal(await select.inputValue(), "forever");

    await select.selectOption("90 days");
    await button(page.getByRole("dialog", { name: "Settings" }), "Delete").click();
    await row(page, "old message").first().waitFor({ state: "detached" });
    await button(page, "Cancel").waitFor({ state: "detached" });
    assert.equal(await select.inputValue(), "90 days");
    await button(page.getByRole("dialog", { name: "Settings" }), "Close").click();
    await sees(page, "written today");
    await inspect(page, "keep-shortened");

    await quit();
    assert.match(script(state, "/search old message\n"), /keeps messages: 90 days.*Found 0 messages/s);
  });
}
