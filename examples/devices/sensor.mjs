// A device that reports its load, follows a setting, and obeys a command. Arguments go to zyre pipe.
import { spawn } from "node:child_process";
import { loadavg } from "node:os";
import { createInterface } from "node:readline";

const zyre = spawn("zyre", ["pipe", ...process.argv.slice(2)], { stdio: ["pipe", "pipe", "inherit"] });
zyre.on("exit", (code) => process.exit(code ?? 1));
/** @type {Record<string, string>} */
const settings = {};

/** @param {object} message */
function send(message) {
  zyre.stdin.write(`${JSON.stringify({ jsonrpc: "2.0", ...message })}\n`);
}

/** @param {string} name */
function report(name) {
  send({ method: "map.set", params: { map: "readings", key: `${name}/load`, text: loadavg()[0].toFixed(2) } });
  setTimeout(report, 1000 * Math.max(Number(settings.every) || 5, 1), name);
}

send({ method: "map.watch", params: { map: "settings" } });
send({ method: "serve", params: { service: "led" } });
for await (const line of createInterface({ input: zyre.stdout })) {
  const { id, method, params } = JSON.parse(line);
  if (method === "event" && params.type === "READY") {
    report(params.name);
  } else if (method === "change" && params.key) {
    settings[params.key] = params.value ?? "";
    send({ method: "log", params: { text: "new settings", attrs: settings } });
  } else if (method === "call" && ["on", "off"].includes(params.text)) {
    send({ id, result: { text: `the LED is ${params.text}` } });
  } else if (method === "call") {
    send({ id, error: { code: 400, message: "want on or off" } });
  }
}
