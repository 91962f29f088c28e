// The parts of an office for the chat tests: a chat in a terminal, a network that can fail, and pictures.
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import net from "node:net";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

// timeout limits every wait, in milliseconds. Only a failing test reaches it. TIMEOUT overrides it, in seconds.
export const timeout = Number(process.env.TIMEOUT ?? 120) * 1000;

// until returns the first true result of look, for states that send no event.
export async function until(look, describe) {
  const deadline = Date.now() + timeout;
  while (Date.now() < deadline) {
    const found = await look();
    if (found) return found;
    await sleep(50);
  }
  throw new Error(`waited in vain for ${describe()}`);
}

export async function freePort() {
  const server = net.createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address();
  await once(server.close(), "close");
  return port;
}

// A Terminal runs a command in a tmux server of its own, with dir as its home.
export class Terminal {
  constructor(dir) {
    this.dir = dir;
    this.tmux("start-server", ";", "set-option", "-g", "exit-empty", "off");
  }

  tmux(...args) {
    const env = { PATH: process.env.PATH, HOME: this.dir, LANG: "C.UTF-8" };
    return execFileSync("tmux", ["-u", "-f", "/dev/null", "-S", path.join(this.dir, "tmux"), ...args], { env, encoding: "utf8" });
  }

  start(...command) {
    this.tmux("new-session", "-d", "-x", "200", "-y", "120", "-c", this.dir, ...command);
  }

  screen() {
    return this.tmux("capture-pane", "-p", "-J", "-S", "-");
  }

  // sees waits until the screen matches a pattern, and returns the match.
  sees(pattern) {
    return until(() => pattern.exec(this.screen()), () => `${pattern} on this screen:\n${this.screen()}`);
  }

  // enter waits for the echo before it presses Enter, so that the line is not taken for a paste.
  async enter(line) {
    const count = () => this.screen().split(line).length;
    const before = count();
    this.tmux("send-keys", "-l", line);
    await until(() => count() > before, () => `the echo of ${line} on this screen:\n${this.screen()}`);
    this.tmux("send-keys", "Enter");
  }

  async quit() {
    await this.enter("/quit");
    await this.ended();
  }

  ended() {
    return until(() => this.tmux("list-sessions") === "", () => `the end of the command:\n${this.screen()}`);
  }

  close() {
    this.tmux("kill-server");
  }
}

// A Network forwards connections to a port on loopback. Its state is "up", "down", or "deaf", in
// which requests arrive and their answers are lost.
export class Network {
  state = "up";
  sent = 0; // bytes from the browser
  received = 0;
  cutAfter = Infinity; // the network goes down when sent reaches this
  #sockets = new Set();
  #server = net.createServer((near) => this.#forward(near));

  async listen() {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    this.port = this.#server.address().port;
  }

  #forward(near) {
    if (this.state === "down") return near.destroy();
    const far = net.connect(this.target, "127.0.0.1");
    near.pipe(far);
    near.on("data", (data) => {
      this.sent += data.length;
      if (this.sent >= this.cutAfter) this.cut();
    });
    far.on("data", (data) => {
      this.received += data.length;
      if (this.state === "up") near.write(data);
    });
    for (const socket of [near, far]) {
      this.#sockets.add(socket);
      socket.on("error", () => {}); // close follows
      socket.on("close", () => this.#sockets.delete(socket));
    }
    near.on("close", () => far.destroy());
    far.on("close", () => near.end());
  }

  cut() {
    this.state = "down";
    this.cutAfter = Infinity;
    for (const socket of this.#sockets) socket.destroy();
  }

  close() {
    this.cut();
    this.#server.close();
  }
}

export const drawings = {
  plan: `<rect width="900" height="600" fill="#f7f3ea"/>
    <g stroke="#39434a" stroke-width="7"><path d="M60 60h780v480H60z" fill="#fff"/><path d="M540 60h300v240H540z" fill="#d9ebf5"/>
    <path d="M540 300h300v240H540z" fill="#e1f0dd"/></g>
    <path d="M120 130h150v80H120zM320 130h150v80H320zM120 260h150v80H120zM320 260h150v80H320z" fill="#e8c58a"/>
    <g font-family="sans-serif" font-size="42" fill="#39434a" text-anchor="middle">
    <text x="295" y="460">Desks</text><text x="690" y="195">Meeting</text><text x="690" y="435">Kitchen</text></g>`,
  board: `<rect width="900" height="600" fill="#e9edf0"/>
    <g font-family="sans-serif" font-size="42" fill="#39434a" text-anchor="middle">
    <text x="160" y="90">To do</text><text x="450" y="90">Packed</text><text x="740" y="90">Moved</text></g>
    <path d="M305 50v500M595 50v500" stroke="#9aa5ad" stroke-width="4"/>
    <path d="M90 130h140v115H90zM100 275h140v115H100zM85 420h140v115H85z" fill="#f6d365"/>
    <path d="M380 135h140v115H380zM372 280h140v115H372z" fill="#8fc7ee"/><path d="M670 130h140v115H670z" fill="#9ed6a4"/>`,
};

// picture returns a drawing as a PNG or JPEG of 900 × 600 pixels.
export async function picture(browser, drawing, type) {
  const page = await browser.newPage({ viewport: { width: 900, height: 600 } });
  await page.setContent(`<body style="margin: 0"><svg width="900" height="600" display="block">${drawing}</svg>`);
  const bytes = await page.screenshot({ type, timeout });
  await page.close();
  return bytes;
}
