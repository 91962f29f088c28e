// Tests sending and saving files on the chat page. ann is the host, Mia has a phone, and bob a large screen.
// run.sh sets ZYRE and CHROMIUM. If SCREENSHOTS names a directory, the tests save screenshots there.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, afterEach, before, test } from "node:test";
import { Network, until } from "./office.mjs";
import { cameraPhoto, coordinates, withExif } from "./photos.mjs";
import { button, choose, complaints, confirm, desktop, host, join, launch, phone, row, say, sees, shoot, visit } from "./visitor.mjs";

const dir = mkdtempSync(path.join(tmpdir(), "zyre-files-"));
const wifi = new Network();
const cable = new Network();
let browser, ann, mia, bob, photos;

function write(name, content) {
  const file = path.join(dir, name);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, content);
  return file;
}

async function pick(page, files) {
  await choose(page, files);
  await confirm(page);
}

// save clicks a link, and returns the name and the path of its download.
async function save(page, link) {
  const started = page.waitForEvent("download");
  await link.click();
  const download = await started;
  return { name: download.suggestedFilename(), file: await download.path() };
}

const contentOf = async (page, name) => readFileSync((await save(page, page.getByRole("link", { name }))).file);
const entriesOf = (zip) => execFileSync("unzip", ["-Z1", zip], { encoding: "utf8" }).trim().split("\n");
const extract = (zip, name) => execFileSync("unzip", ["-p", zip, name], { maxBuffer: 64 << 20 });
const loaded = (images) => images.evaluateAll((all) => all.filter((img) => img.complete && img.naturalWidth > 0).length);

// drop drags files or directories from the disk onto a page.
async function drop(page, files) {
  const session = await page.context().newCDPSession(page);
  for (const type of ["dragEnter", "dragOver", "drop"]) {
    await session.send("Input.dispatchDragEvent", { type, x: 200, y: 300, data: { items: [], files, dragOperationsMask: 1 } });
  }
}

before(async () => {
  await wifi.listen();
  await cable.listen();
  const flags = ["--name", "ann", "--group", "office", "--state", "state", "--interface", "lo", "--port", "-1", "--json",
    "--web", "127.0.0.1:0", "--web-host", host, "--max-upload", "100M"];
  ann = spawn(process.env.ZYRE, ["chat", ...flags], { cwd: dir, env: { HOME: dir }, stdio: ["ignore", "pipe", "ignore"] });
  let output = "";
  ann.stdout.on("data", (data) => (output += data));
  const [, port, token] = await until(() => /:(\d+)\/\?token=(\w{26})/.exec(output), () => `the link in ${output}`);
  wifi.target = Number(port);
  cable.target = Number(port);
  browser = await launch();
  mia = await visit(browser, `http://${host}:${wifi.port}/?token=${token}`, phone);
  bob = await visit(browser, `http://${host}:${cable.port}/?token=${token}`, desktop);
  await join(mia, "Mia");
  await join(bob, "bob");
  photos = [];
  for (let i = 0; i < 3; i++) photos.push(await cameraPhoto(bob, i));
});

afterEach(() => assert.deepEqual(complaints.splice(0), []));

after(async () => {
  await browser?.close();
  wifi.close();
  cable.close();
  if (ann?.kill()) await once(ann, "exit");
  rmSync(dir, { recursive: true, force: true });
});

test("an album of 30 photos costs under 2 MB, and is saved without locations", async () => {
  const names = Array.from({ length: 30 }, (_, i) => `IMG_${2001 + i}.jpg`);
  const originals = names.map((name, i) => withExif(photos[i % photos.length], name, i === 1 ? 6 : 1));
  assert.ok(originals.every((photo) => photo.length > 2e6));
  const received = wifi.received;
  await pick(bob, names.map((name, i) => write(`camera/${name}`, originals[i])));
  const tiles = row(mia, "30 photos").locator(".album img");
  await until(async () => (await loaded(tiles)) === 30, () => "30 thumbnails");
  const cost = wifi.received - received;
  console.log(`an album of ${originals.reduce((sum, photo) => sum + photo.length, 0)} bytes cost ${cost} bytes`);
  assert.ok(cost < 2e6, `the album cost ${cost} bytes`);
  assert.deepEqual(await tiles.nth(1).evaluate((img) => [img.naturalWidth, img.naturalHeight]), [360, 480]);
  await until(async () => (await loaded(bob.locator(".album img"))) === 30, () => "the sender's thumbnails");
  await shoot(mia, "album");
  await shoot(bob, "album");

  for (const page of [mia, bob]) {
    await button(page, "IMG_2002.jpg").click();
    await button(page, "Next photo").click();
    await page.keyboard.press("ArrowRight");
    await page.getByText("4 of 30").waitFor();
    await page.locator(".stage img.loaded").waitFor();
    assert.equal(await page.getByRole("dialog").getByAltText("IMG_2004.jpg").evaluate((img) => img.naturalWidth), 3264);
    await shoot(page, "viewer");
    await button(page, "Close").click();
  }

  const zip = await save(mia, mia.getByRole("link", { name: "Save all" }));
  await mia.getByText("If the browser blocks this download").waitFor();
  assert.match(zip.name, /^files-[\d-]+\.zip$/);
  assert.deepEqual(entriesOf(zip.file), names);
  const saved = extract(zip.file, names[1]);
  assert.ok(originals[1].includes(coordinates) && !saved.includes(coordinates));
  assert.equal(saved.length, originals[1].length);
  assert.ok(saved.subarray(200).equals(originals[1].subarray(200)));
});

test("a folder is one card, whether it is picked or dropped", async () => {
  const scans = Array.from({ length: 150 }, (_, i) => `Move/scans/page ${i + 1}.txt`);
  const names = ["Move/empty.txt", "Move/plan für März.txt", ...scans];
  for (const name of [...names, "Move/.DS_Store", "Move/.git/config"]) write(name, name.includes("empty") ? "" : name);
  await say(mia, "Here are the papers.");
  await button(mia, "Folder and photo options").click();
  await shoot(mia, "options");
  await choose(mia, path.join(dir, "Move"), "Attach a folder");
  await mia.getByText("Hidden files are left out, such as Move/.git/config.").waitFor();
  await shoot(mia, "hidden");
  await confirm(mia);
  await sees(bob, "152 files");
  await bob.reload();
  await sees(bob, "152 files");
  await sees(bob, "Here are the papers.");
  await sees(bob, "Move"); // The name appears once the list of files has loaded.
  assert.equal(await row(bob, "Move").count(), 1);
  const zip = await save(bob, row(bob, "Move").getByRole("link", { name: "Save all" }));
  assert.equal(zip.name, "Move.zip");
  assert.deepEqual(entriesOf(zip.file).slice(2), scans);
  assert.equal(String(extract(zip.file, "Move/plan*")), names[1]);

  write("Keys/door/list.txt", "third floor");
  write("Keys/spare.txt", "drawer");
  write("Keys/door/.env", "secret");
  await drop(bob, [path.join(dir, "Keys")]);
  await bob.getByText("Hidden files are left out, such as Keys/door/.env.").waitFor();
  await confirm(bob);
  await row(mia, "Keys").getByText("2 files").waitFor();
  await drop(bob, [write("a.jpg", photos[0]), write("b.jpg", photos[1]), write("Budget.xlsx", "numbers")]);
  await confirm(bob);
  await until(async () => (await loaded(row(mia, "Budget.xlsx").locator("img"))) === 2, () => "a mixed set");
  await shoot(mia, "folder");
  await shoot(bob, "folder");
  await button(mia, /^Move/).click();
  await shoot(mia, "files");
  assert.equal(String(await contentOf(mia, "scans/page 2.txt")), scans[1]);
  await button(mia, "Close").click();
});

for (const [name, sender, network, receiver] of [["phone", () => mia, wifi, () => bob], ["desktop", () => bob, cable, () => mia]]) {
  test(`an interrupted upload resumes on a ${name}, even after a reload`, async () => {
    const page = sender();
    const video = randomBytes(30e6);
    const file = write(`${name}.bin`, video);
    const sent = network.sent;
    network.cutAfter = sent + 10e6;
    await pick(page, file);
    await page.locator(".unsent").getByText("waiting for the connection").waitFor();
    await shoot(page, "interrupted");
    network.cutAfter = network.sent + 10e6;
    network.state = "up";
    await until(() => network.state === "down", () => "the second interruption");
    page.removeAllListeners("dialog");
    page.once("dialog", (dialog) => dialog.accept()); // the page asks before it is left
    const url = page.url();
    await page.goto("about:blank");
    network.state = "up";
    await page.goto(url);
    await pick(page, file);
    assert.ok((await contentOf(receiver(), `${name}.bin`)).equals(video));
    assert.ok(network.sent - sent < 39e6, `${network.sent - sent} bytes were sent`);
  });
}

test("uploads continue on a hidden page without timers", async () => {
  const files = Array.from({ length: 12 }, (_, i) => write(`minutes ${i}.txt`, randomBytes(200e3)));
  await choose(mia, files);
  await mia.getByText("12 files, not sent yet").waitFor();
  await mia.evaluate(() => {
    Object.defineProperty(document, "hidden", { value: true });
    document.dispatchEvent(new Event("visibilitychange"));
    window.setTimeout = window.setInterval = window.requestAnimationFrame = () => 0;
  });
  await confirm(mia);
  await sees(bob, "12 files");
  await mia.reload();
});

test("an upload can be canceled, and one over the limit is not started", async () => {
  wifi.cutAfter = wifi.sent + 1e6;
  await pick(mia, write("mistake.bin", randomBytes(5e6)));
  await mia.locator(".unsent").getByText("waiting for the connection").waitFor();
  await button(mia, "Cancel").click();
  wifi.state = "up";
  const large = write("large.mov", "");
  truncateSync(large, 101 << 20);
  await choose(mia, large);
  await mia.getByText("large.mov is too large. You can send files of up to 100 MiB.").waitFor();
  assert.equal(await button(mia, /^Send$/).isDisabled(), true);
  await button(mia, "Discard").click();
  await pick(mia, write("right.txt", "right"));
  await sees(bob, "right.txt");
  assert.equal(await row(bob, "mistake.bin").count(), 0);
});

test("a file that is named like a key is uploaded only after a warning", async () => {
  const uploads = [];
  const record = (request) => request.url().includes("/api/uploads/") && uploads.push(request.url());
  mia.on("request", record);
  await pick(mia, [write("minutes.txt", "minutes"), write("Ann_secret", "key"), write("signing.key", "key")]);
  await mia.getByText("Ann_secret and 1 more are named like a key").waitFor();
  await shoot(mia, "secret");
  await button(mia, "Discard").click();
  await pick(mia, write("publish.key", "on purpose"));
  await mia.getByText("publish.key is named like a key").waitFor();
  assert.deepEqual(uploads, []);
  mia.off("request", record);
  await button(mia, "Send anyway").click();
  await sees(bob, "publish.key");
});

test("a proxy's error page is explained, not shown as markup", async () => {
  const tooLarge = { status: 413, contentType: "text/html", body: "<html><h1>413 Request Entity Too Large</h1></html>" };
  const isUpload = (request) => ["PUT", "PATCH"].includes(request.method());
  await mia.route("**/api/**", (route) => (isUpload(route.request()) ? route.fulfill(tooLarge) : route.continue()));
  await pick(mia, write("film.bin", randomBytes(1e5)));
  await mia.getByText("too large for the proxy").waitFor();
  assert.equal(await mia.getByText("<h1>").count(), 0);
  await button(mia, "Discard").click();
  await mia.unrouteAll();
  for (const complaint of complaints.splice(0)) assert.match(complaint, /status of 413/);
});

test("the sender decides about a location", async () => {
  await pick(mia, write("DSCF0001.RAF", "FUJIFILMCCD-RAW 0201"));
  await mia.getByText("The location could not be removed from DSCF0001.RAF.").waitFor();
  assert.equal(await row(bob, "DSCF0001.RAF").count(), 0);
  await button(mia, "Folder and photo options").click();
  await mia.getByLabel("Keep the location").check();
  await button(mia, "Close").click();
  await mia.getByText("Photos keep their location.").waitFor();
  await shoot(mia, "location");
  await button(mia, "Send anyway").click();
  await sees(bob, "DSCF0001.RAF");
  const photo = withExif(photos[0], "site", 1);
  await pick(mia, write("site.jpg", photo));
  await bob.getByAltText("site.jpg").click();
  assert.ok((await contentOf(bob, /^Save \(/)).equals(photo));
});
