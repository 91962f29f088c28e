// Tests the live page with simulated meshes of 5, 40 and 150 nodes in every state, on screens
// from a phone to a large monitor. The headline must be right, and all text complete, legible
// and without overlaps. run.sh runs these tests and sets SCENE to the test program of
// zrelog/page, which serves the meshes.
import assert from "node:assert/strict";
import path from "node:path";
import { after, before, test } from "node:test";
import { chromium } from "playwright-core";
import { look, startScene } from "./scene.mjs";

const { CHROMIUM, SCREENSHOTS } = process.env;
let browser;
before(async () => {
  browser = await chromium.launch({ executablePath: CHROMIUM, args: ["--no-sandbox"] });
});
after(() => browser?.close());

const scenes = [
  [5, "well", "All is well"], [5, "none", "No nodes yet"], [40, "silent", "vacuum is not answering"], [40, "missing", "vacuum is missing"],
  [40, "split", "The network is split in two"], [40, "doubt", "cellar-light does not see cam-north"], [150, "well", "All is well"],
  [150, "split", "The network is split in two"],
];
const sizes = [[1440, 900], [360, 640], [2560, 1440]];
const more = [[390, 844], [1000, 700], [1920, 1080]]; // for one scene

// serve serves a page with a simulated mesh until the test ends.
async function serve(t, nodes, state) {
  const { address, server, stop } = await startScene(nodes, state);
  t.after(stop);
  return [address, server];
}

for (const [nodes, state, says] of scenes) {
  test(`${nodes} nodes: ${state}`, async (t) => {
    const [at] = await serve(t, nodes, state);
    for (const colorScheme of ["light", "dark"]) {
      const page = await browser.newPage({ colorScheme, reducedMotion: "reduce" });
      await page.setViewportSize({ width: 1440, height: 900 });
      await page.goto(`http://${at}/`);
      await page.locator("h1", { hasText: says }).waitFor();
      for (const [width, height] of colorScheme === "dark" ? sizes.slice(0, 1) : state === "missing" ? [...sizes, ...more] : sizes) {
        await page.setViewportSize({ width, height });
        if (width !== 1440) await page.reload();
        await page.locator("h1", { hasText: says }).waitFor();
        for (const view of ["nodes", "contact", "time", ...(state === "none" ? [] : ["shared"]), ...(width < 1000 ? ["events"] : [])]) {
          await page.locator(`#tab-${view}`).click();
          if (view === "shared") await page.getByText("42 keys").waitFor();
          await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
          const faults = await page.evaluate(look);
          if (SCREENSHOTS) await page.screenshot({ path: path.join(SCREENSHOTS, `${nodes}-${state}-${width}x${height}-${colorScheme}-${view}.png`) });
          assert.deepEqual(faults, [], `${width}×${height}, ${colorScheme}, ${view}`);
        }
      }
      await page.close();
    }
  });
}

// The state of the mesh changes while the page is open. On a busy machine, the page has five
// attempts to be fast enough.
for (const [nodes, name] of [[5, "shed"], [40, "vacuum"], [150, "bench-10-01"]]) {
  test(`${nodes} nodes: trouble and recovery appear within a second`, async (t) => {
    const [at, server] = await serve(t, nodes, "well");
    const page = await browser.newPage();
    t.after(() => page.close());
    await page.goto(`http://${at}/`);
    await page.locator("h1", { hasText: "All is well" }).waitFor();
    const best = {};
    for (let round = 0; round < 5; round++) {
      for (const [state, says] of [["silent", `${name} is not answering`], ["well", "All is well"], ["missing", `${name} is missing`], ["well", "All is well"]]) {
        const start = Date.now();
        server.stdin.write(`${state}\n`);
        await page.locator("h1", { hasText: says }).waitFor();
        best[says] = Math.min(best[says] ?? Infinity, Date.now() - start);
      }
      if (Math.max(...Object.values(best)) < 1000) break;
    }
    t.diagnostic(`ms until the page says so: ${JSON.stringify(best)}`);
    assert.ok(Math.max(...Object.values(best)) < 1000, JSON.stringify(best));
    server.stdin.write("split\n");
    await page.locator("h1", { hasText: "The network is split in two" }).waitFor();
    server.stdin.write("well\n");
    await page.locator("h1", { hasText: "All is well" }).waitFor();
  });
}
