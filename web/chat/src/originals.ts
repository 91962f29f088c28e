// The pictures that this page has sent, which it shows without downloading them.
import type { Attached } from "./api";
import { looksLikePicture } from "./summary";

const maxKept = 30;

/** addresses has the local address of each picture, or "" if two have the same name and size. */
const addresses = new Map<string, string>();

const keyOf = ({ name, size }: Attached) => `${size}/${name}`;

export const originalOf = (file: Attached) => addresses.get(keyOf(file));

export function keepOriginal(file: File) {
  if (!looksLikePicture(file.name)) {
    return;
  }
  const key = keyOf(file);
  const isAmbiguous = addresses.has(key);
  forget(key);
  // Under this type, a browser shows a picture in an img element, and never runs the file as a page.
  const bytes = new Blob([file], { type: "application/octet-stream" });
  addresses.set(key, isAmbiguous ? "" : URL.createObjectURL(bytes));
  [...addresses.keys()].slice(0, -maxKept).forEach(forget);
}

function forget(key: string) {
  URL.revokeObjectURL(addresses.get(key) ?? "");
  addresses.delete(key);
}
