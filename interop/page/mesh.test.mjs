// The live page of a real collector with 5 and 40 real nodes: one freezes, one is killed, the network is
// partitioned, and all recover. The nodes run on two hosts, which are network namespaces with a cable to the
// bridge of this one. Run by run.sh in a namespace of its own.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, test } from "node:test";
import { createInterface } from "node:readline";
import { chromium } from "playwright-core";

const { ZYRE, SCENE, CHROMIUM, SCREENSHOTS } = process.env;
const port = "5670";
const lan = "10.77.0.0/24"; // without IPv6, with which many nodes take long to start on a busy machine
const running = new Set();
let browser;

const ip = (...args) => execFileSync("ip", args, { stdio: ["ignore", "pipe", "inherit"] });

// start runs a command until stop, and returns once it has printed a matching line.
async function start(fits, command, ...args) {
  const child = spawn(command, args, { stdio: ["pipe", "pipe", "inherit"] });
  running.add(child);
  child.ended = new Promise((done) => child.once("exit", done)).then(() => running.delete(child));
  child.said = await new Promise((found, failed) => {
    createInterface({ input: child.stdout }).on("line", (line) => fits.test(line) && found(fits.exec(line)[0]));
    child.once("exit", (code) => failed(new Error(`${command} ${args.join(" ")} ended with ${code}`)));
  });
  return child;
}

const stop = (child) => {
  child.stdin.end();
  child.kill("SIGTERM");
  return child.ended;
};

// computer adds a computer to the bridge.
async function computer(name, address) {
  const c = await start(/ready/, "unshare", "--net", "sh", "-c", "echo ready; exec cat");
  ip("link", "add", name, "type", "veth", "peer", "name", "eth0", "netns", String(c.pid));
  ip("link", "set", name, "master", "lan", "up");
  for (const line of [`addr add ${address}/24 brd + dev eth0`, "link set lo up", "link set eth0 up"]) {
    execFileSync("nsenter", ["-t", c.pid, "-n", "ip", ...line.split(" ")]);
  }
  return c;
}

const nodes = (on, names) => start(/started/, "nsenter", "-t", on.pid, "-n", "env", `ZYRE_PAGE_NODES=${port} ${lan} ${names.join(" ")}`, SCENE, "-test.run=^TestNodes$", "-test.timeout=0");

const split = (on) => ["left", "right"].forEach((name) => execFileSync("bridge", ["link", "set", "dev", name, "isolated", on ? "on" : "off"]));

let left, right;
before(async () => {
  ip("link", "set", "lo", "up");
  ip("link", "add", "lan", "type", "bridge");
  ip("addr", "add", "10.77.0.1/24", "brd", "+", "dev", "lan");
  ip("link", "set", "lan", "up");
  left = await computer("left", "10.77.0.2");
  right = await computer("right", "10.77.0.3");
  browser = await chromium.launch({ executablePath: CHROMIUM, args: ["--no-sandbox"] });
});

after(async () => {
  await browser?.close();
  await Promise.all([...running].map(stop));
});

// The expected result of each event: the sentence on the page, and the reports that it is based on.
const trouble = [
  ["frozen", (m) => m.frosty.kill("SIGSTOP"), /^frosty is not answering/, ["SILENT"]],
  ["thawed", (m) => m.frosty.kill("SIGCONT"), /^All is well/, ["HEARD", "ENTER"]],
  ["killed", (m) => m.victor.kill("SIGKILL"), /^victor is missing/, ["EXIT"]],
  ["restarted", async (m) => (m.victor = await nodes(left, ["victor"])), /^All is well/, ["ENTER"]],
  ["split", () => split(true), /^The network is split in two/, ["SILENT"]],
  ["healed", () => split(false), /^All is well/, ["HEARD", "ENTER"]],
];

for (const count of (process.env.NODES ?? "5 40").split(" ").map(Number)) {
  test(`${count} real nodes: trouble and recovery are told within a second`, async (t) => {
    const dir = mkdtempSync(path.join(tmpdir(), "zyre-page-"));
    const m = { collector: await start(/http:[^\s]+/, ZYRE, "log", "collect", "--name", "collector", "--db", path.join(dir, "log.db"), "--http", "127.0.0.1:0", "--interface", lan, "--port", port) };
    t.after(async () => {
      await Promise.all(Object.values(m).map(stop));
      rmSync(dir, { recursive: true });
    });
    const names = Array.from({ length: count - 3 }, (_, i) => `n${i + 1}`);
    const part = Math.min(49, Math.ceil(names.length / 2)); // a process has two or three files open for each pair of nodes
    for (let i = 0; i * part < names.length; i++) m[i] = await nodes(i ? left : right, names.slice(i * part, (i + 1) * part));
    for (const name of ["frosty", "victor"]) m[name] = await nodes(left, [name]);
    const page = await browser.newPage();
    t.after(() => page.close());
    await page.goto(`${m.collector.said}?token=${readFileSync(path.join(dir, "log.db-page.token"), "utf8").trim()}`);
    await page.getByText(`${count} nodes, and each sees all the others`).waitFor({ timeout: 300_000 });
    await page.evaluate(() => {
      window.said = [];
      const title = document.querySelector("h1");
      new MutationObserver(() => window.said.push([Date.now(), title.textContent])).observe(title, { characterData: true, childList: true, subtree: true });
    });
    const best = {};
    for (let i = 0; i < trouble.length; i += 2) {
      const both = trouble.slice(i, i + 2);
      for (let tries = 5; tries > 0 && !both.every(([what]) => best[what] < 1000); tries--) { // a busy machine has five
        for (const [what, event, says, kinds] of both) {
          const from = Date.now();
          await event(m);
          await page.locator("h1", { hasText: says }).waitFor({ timeout: 90_000 });
          const said = (await page.evaluate((from) => window.said.filter(([at]) => at >= from), from)).map(([at, text]) => [at - from, text]);
          const shown = said.findLast(([, text]) => says.test(text))[0];
          const known = await page.evaluate(whenKnown, [from, from + shown, kinds, says.test("All is well") ? 1 : 0.51]);
          t.diagnostic(`${what}: most nodes knew it after ${known} ms; ${said.map(([at, text]) => `${at} ms: ${text}`).join(", ")}`);
          best[what] = Math.min(best[what] ?? Infinity, shown - known);
        }
      }
    }
    t.diagnostic(`ms from the reports to the page: ${JSON.stringify(best)}`);
    assert.ok(Math.max(...Object.values(best)) < 1000, JSON.stringify(best));
    if (SCREENSHOTS) await page.screenshot({ path: path.join(SCREENSHOTS, `real-${count}.png`) });
  });
}

// whenKnown returns how many ms it took until the given share of a period's reports had been made.
async function whenKnown([from, to, kinds, share]) {
  const steps = Math.min(1000, to - from);
  const { step, events } = await (await fetch(`api/v1/series?from=${from}&to=${to}&steps=${steps}`)).json();
  const counts = Array.from({ length: steps }, (_, i) => kinds.reduce((sum, kind) => sum + (events[kind]?.[i] ?? 0), 0));
  const all = counts.reduce((a, b) => a + b, 0);
  let sum = 0;
  return Math.round(step * counts.findIndex((n) => (sum += n) >= all * share && sum > 0));
}
