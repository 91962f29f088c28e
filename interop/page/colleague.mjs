// A colleague whose chat starts as from the menu, for the tests of encryption. run.sh sets ZYRE.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import path from "node:path";
import { until } from "./office.mjs";
import { button, desktop, inspect, phone, visit } from "./visitor.mjs";

// startAt starts the chat of a person who has a home of their own, and opens its window.
export async function startAt({ dir, port, browser }, person, ...args) {
  const home = path.join(dir, person.name);
  mkdirSync(home, { recursive: true });
  const env = { HOME: home, USER: person.name, PATH: path.join(dir, "empty"), ZYRE_INTERFACE: "lo", ZYRE_PORT: port };
  const seen = person.output.length;
  person.chat = spawn(process.env.ZYRE, ["chat", "--open", "--json", "--log-level=debug", ...args], { env, cwd: home, stdio: ["ignore", "pipe", "pipe"] });
  person.exited = once(person.chat, "exit");
  for (const stream of [person.chat.stdout, person.chat.stderr]) stream.setEncoding("utf8").on("data", (text) => (person.output += text));
  const [, url] = await until(() => /"url":"([^"]*open=\w+)"/.exec(person.output.slice(seen)), () => `a window in:\n${person.output}`);
  person.page = await visit(browser, url, desktop);
  await person.page.getByRole("heading", { level: 1, name: "CHAT" }).waitFor();
}

export async function stop(person) {
  await person.page?.context().close();
  person.chat?.kill();
  await person.exited;
}

export const shows = (page, text) => page.getByText(text).waitFor();
export const isEncrypted = (page) => page.getByRole("button", { name: "Encryption", exact: true }).waitFor();

export async function enter(page, text) {
  await page.getByLabel("Passphrase from a colleague").fill(text);
  await button(page.getByRole("dialog"), "Join").click();
}

// reloads waits until an action has made a page load again.
export const reloads = (page, action) => Promise.all([page.waitForEvent("load"), action()]);

// inspectBoth checks only the narrow screen unless it takes screenshots, because each check takes a while.
export async function inspectBoth(page, name) {
  for (const { viewport } of [phone, desktop]) {
    await page.setViewportSize(viewport);
    await page.locator("aside").waitFor({ state: viewport === phone.viewport ? "detached" : "attached" });
    if (viewport === phone.viewport || process.env.SCREENSHOTS) await inspect(page, `encrypt-${name}`);
  }
}
