// A complete device on one node: readings, settings, commands and firmware. Arguments go to zyre pipe.
import { spawn } from "node:child_process";
import { copyFile } from "node:fs/promises";
import { loadavg } from "node:os";
import { createInterface } from "node:readline";

const zyre = spawn("zyre", ["pipe", ...process.argv.slice(2)], { stdio: ["pipe", "pipe", "inherit"] });
zyre.on("exit", (code) => process.exit(code ?? 1));
process.on("SIGTERM", () => zyre.kill()); // The program exits when the node has shut down.
/** @type {Record<string, string>} */
const settings = {};
let name = "";

/** @param {object} message */
function send(message) {
  zyre.stdin.write(`${JSON.stringify({ jsonrpc: "2.0", ...message })}\n`);
}

/** @param {number} number */
function report(number) {
  const load = loadavg()[0].toFixed(2);
  const now = Math.round(Date.now() / 1000);
  send({ method: "publish", params: { topic: `readings/${name}/load`, text: load, retain: true } });
  send({ method: "post", params: { service: "history", text: `${number} ${now} ${load}` } });
  setTimeout(report, 1000 * Math.max(Number(settings.every) || 5, 1), number + 1);
}

/** @param {string | undefined} state */
function switchLED(state) {
  if (state !== "on" && state !== "off") {
    return { error: { code: 400, message: "want on or off" } };
  }
  return { result: { text: `the LED is ${state}` } };
}

/** @param {string} path */
async function install(path) {
  try {
    await copyFile(path, `${name}.installed`);
    return { result: {} };
  } catch (error) {
    return { error: { code: 500, message: String(error) } };
  }
}

for await (const line of createInterface({ input: zyre.stdout })) {
  const { id, method, params } = JSON.parse(line);
  if (method === "event" && params.type === "READY") {
    name = params.name;
    send({ method: "map.keep", params: { map: "settings", file: `${name}.map` } }); // for a reboot without gateways
    send({ method: "map.watch", params: { map: "settings" } });
    send({ method: "serve", params: { service: "led" } });
    send({ method: "inbox" });
    send({ method: "receive", params: { dir: `${name}.inbox`, confirm: true, overwrite: true } });
    report(1);
  } else if (method === "change" && params.key) {
    settings[params.key] = params.value ?? "";
    send({ method: "log", params: { text: "new settings", attrs: settings } });
  } else if (method === "call" || method === "letter") {
    send({ id, ...switchLED(params.text) });
  } else if (method === "install") {
    install(params.path).then((response) => send({ id, ...response }));
  }
}
