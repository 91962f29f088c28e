// Photos like those of a phone, for the tests of files.

// cameraPhoto returns a JPEG of 8 megapixels: a landscape with fine detail and sensor noise, drawn by a page.
export async function cameraPhoto(page, variant) {
  const url = await page.evaluate((variant) => {
    const canvas = Object.assign(document.createElement("canvas"), { width: 3264, height: 2448 });
    const pen = canvas.getContext("2d", { willReadFrequently: true });
    const sky = pen.createLinearGradient(0, 0, 0, 1500);
    sky.addColorStop(0, `hsl(${210 + variant * 20} 65% ${55 - variant * 10}%)`);
    sky.addColorStop(1, `hsl(${50 - variant * 18} 90% 80%)`);
    pen.fillStyle = sky;
    pen.fillRect(0, 0, 3264, 2448);
    for (let i = 0; i < 30_000; i++) {
      const x = Math.random() * 3264;
      const ridge = 1200 + 260 * Math.sin(x / (400 + variant * 170) + variant * 2);
      pen.fillStyle = `hsl(${110 - variant * 35 + Math.random() * 30} 45% ${18 + Math.random() * 30}%)`;
      pen.fillRect(x, ridge + Math.random() * 1500, 8 + Math.random() * 40, 8 + Math.random() * 40);
    }
    const image = pen.getImageData(0, 0, 3264, 2448);
    for (let i = 0, pixels = image.data; i < pixels.length; i += 4) pixels[i + 1] += Math.random() * 30 - 15;
    pen.putImageData(image, 0, 0);
    return canvas.toDataURL("image/jpeg", 0.92);
  }, variant);
  return Buffer.from(url.split(",")[1], "base64");
}

const hex = (text) => Buffer.from(text.replace(/\s/g, ""), "hex");

// coordinates is a latitude of 48° 51′ 30″ as three rational numbers.
export const coordinates = hex("00000030 00000001 00000033 00000001 0000001e 00000001");

// withExif adds an orientation and the coordinates to a JPEG, and a label that makes the file unique.
export function withExif(jpeg, label, orientation) {
  const main = hex(`4d4d002a 00000008 0002  0112 0003 00000001 000${orientation}0000  8825 0004 00000001 00000026  00000000`);
  const gps = hex("0001  0002 0005 00000003 00000038  00000000");
  const body = Buffer.concat([Buffer.from("Exif\0\0"), main, gps, coordinates, Buffer.from(label)]);
  return Buffer.concat([Buffer.from([0xff, 0xd8, 0xff, 0xe1, 0, body.length + 2]), body, jpeg.subarray(2)]);
}
