// Serves the live page with a simulated mesh, and checks its layout. run.sh sets SCENE to the test program of
// zrelog/page.
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";

// startScene returns the page's address, the server's process, and a function that stops it.
export async function startScene(nodes, state, variables = {}) {
  const env = { ...process.env, ...variables, ZYRE_PAGE_SCENE: `${nodes} ${state} 127.0.0.1:0` };
  const server = spawn(process.env.SCENE, ["-test.run=^TestScene$"], { env, stdio: ["pipe", "pipe", "inherit"] });
  const exited = new Promise((done) => server.once("exit", done));
  const address = await new Promise((ready, failed) => {
    createInterface({ input: server.stdout }).on("line", (line) => line.startsWith("serving") && ready(line.split(" ").at(-1)));
    exited.then(() => failed(new Error("the scene ended")));
  });
  const stop = () => {
    server.stdin.end();
    return exited;
  };
  return { address, server, stop };
}

// look runs in the page and returns text that is illegible, cut off or covered.
export function look() {
  const faults = new Set();
  const say = (what, e) => faults.add(`${what}: ${e.className || e.tagName} "${e.textContent.trim().slice(0, 40)}"`);
  if (document.documentElement.scrollWidth > innerWidth) faults.add(`the page is ${document.documentElement.scrollWidth} wide`);
  const canvas = document.createElement("canvas").getContext("2d", { willReadFrequently: true });
  const rgba = (color) => {
    canvas.clearRect(0, 0, 1, 1);
    canvas.fillStyle = color;
    canvas.fillRect(0, 0, 1, 1);
    return [...canvas.getImageData(0, 0, 1, 1).data];
  };
  const light = (c) => {
    const [r, g, b] = c.map((v) => (v /= 255) <= 0.03928 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4);
    return 0.2126 * r + 0.7152 * g + 0.0722 * b;
  };
  const ground = (e) => {
    for (; e; e = e.parentElement) {
      const c = rgba(getComputedStyle(e).backgroundColor);
      if (c[3] > 250) return c;
    }
    return [255, 255, 255, 255];
  };
  const shown = (e) => e.checkVisibility({ visibilityProperty: true }) && !e.closest(".unseen, svg, option, legend");
  const walk = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (walk.nextNode()) {
    const e = walk.currentNode.parentElement;
    if (!walk.currentNode.data.trim() || !shown(e)) continue;
    const style = getComputedStyle(e);
    if (parseFloat(style.fontSize) < 11.9) say("too small", e);
    const [a, b] = [light(rgba(style.color).slice(0, 3)), light(ground(e).slice(0, 3))].sort((x, y) => y - x);
    if (!e.closest(":disabled") && (a + 0.05) / (b + 0.05) < 4.5) say(`contrast ${((a + 0.05) / (b + 0.05)).toFixed(1)}`, e);
    if (style.overflowX !== "visible" && e.scrollWidth > e.clientWidth + 1 && e.clientWidth > 0 && !e.matches(".note")) say("cut", e);
  }
  const boxes = [...document.querySelectorAll(".head > *, .main > .bar > *, .player > *, .tile")].filter(shown).map((e) => [e, e.getBoundingClientRect()]);
  for (const [i, [e, r]] of boxes.entries()) {
    for (const [other, s] of boxes.slice(i + 1)) {
      if (e.parentElement !== other.parentElement || e.matches(".unseen") || other.matches(".unseen")) continue;
      if (r.left < s.right - 1 && s.left < r.right - 1 && r.top < s.bottom - 1 && s.top < r.bottom - 1) say("overlaps", e);
    }
  }
  return [...faults].slice(0, 10);
}
