// What a person does on the chat page, for all tests of that page. run.sh sets CHROMIUM.
// If SCREENSHOTS names a directory, shoot saves screenshots there.
import assert from "node:assert/strict";
import path from "node:path";
import axe from "axe-core";
import { chromium } from "playwright-core";
import { timeout } from "./office.mjs";

const { CHROMIUM, SCREENSHOTS } = process.env;

// host resolves to loopback in the browser. Unlike 127.0.0.1, it is not a secure context.
export const host = "office.test";

export const phone = { viewport: { width: 360, height: 640 }, isMobile: true, hasTouch: true, deviceScaleFactor: SCREENSHOTS ? 2 : 1 };
export const desktop = { viewport: { width: 1440, height: 900 } };

// complaints collects the errors and warnings of all pages, except those of a network that is down.
export const complaints = [];

export function launch() {
  const args = ["--no-sandbox", "--no-proxy-server", `--host-resolver-rules=MAP ${host} 127.0.0.1`];
  return chromium.launch({ executablePath: CHROMIUM, args });
}

// visit opens a URL in a new browser profile.
export async function visit(browser, url, options) {
  const context = await browser.newContext({ locale: "en-GB", ...options });
  context.setDefaultTimeout(timeout);
  return openTab(context, url);
}

export async function openTab(context, url) {
  const page = await context.newPage();
  page.on("pageerror", (error) => complaints.push(error.message));
  page.on("dialog", (dialog) => complaints.push(dialog.message()));
  page.on("console", (message) => {
    const isOfNetwork = /^(Failed to load resource: (net::|.*status of (403|422|503))|WebSocket connection to)/.test(message.text());
    if (["error", "warning"].includes(message.type()) && !isOfNetwork) complaints.push(message.text());
  });
  await page.goto(url);
  return page;
}

export async function shoot(page, name) {
  for (const colorScheme of SCREENSHOTS ? ["dark", "light"] : []) {
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: path.join(SCREENSHOTS, `chat-${name}-${page.viewportSize().width}-${colorScheme}.png`), animations: "disabled" });
  }
}

// inspect checks that a screen is accessible and fits its width, and shoots it.
export async function inspect(page, name) {
  await shoot(page, name);
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(axe.source);
  const violations = await page.evaluate(async () => {
    const result = await axe.run({ preload: false, resultTypes: ["violations"] });
    return result.violations.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html}`));
  });
  assert.deepEqual(violations, []);
  const tooWide = await page.locator("html, .list, .composer, dialog").evaluateAll((all) => all.some((e) => e.scrollWidth > e.clientWidth));
  assert.equal(tooWide, false, `${name} is too wide`);
}

export const isPhone = (page) => page.viewportSize().width === phone.viewport.width;
export const button = (page, name) => page.getByRole("button", { name });
export const field = (page) => page.getByRole("textbox", { name: "Message" });
export const row = (page, text) => page.locator(".row:not(.unsent)", { hasText: text });

// sees waits for a message. The sender's page can show it before it has removed its unsent copy.
export async function sees(page, text) {
  await row(page, text).waitFor();
  await page.locator(".unsent", { hasText: text }).first().waitFor({ state: "detached" });
}

export async function join(page, name) {
  await page.getByLabel("Your name").fill(name);
  await button(page, "Join").click();
}

// say sends a text with the keyboard. On a phone, Enter alone would insert a line break.
export async function say(page, text) {
  await field(page).fill(text);
  await field(page).press(isPhone(page) ? "Control+Enter" : "Enter");
}

// choose puts files in the composer, and confirm sends them.
export async function choose(page, files, label = "Attach a photo or file") {
  const chooser = page.waitForEvent("filechooser");
  await button(page, label).click();
  await (await chooser).setFiles(files);
}

export const confirm = (page) => button(page, /^Send$/).click();

// showMenu opens the list of rooms and people, which a large screen always shows.
export async function showMenu(page) {
  if (isPhone(page)) await button(page, "Rooms and people").click();
}

// go opens the conversation with a room or a person.
export async function go(page, name) {
  await showMenu(page);
  await page.getByRole("navigation").getByRole("button", { name: new RegExp(`^${name}`) }).click();
  await page.getByRole("heading", { level: 1, name }).waitFor();
}
