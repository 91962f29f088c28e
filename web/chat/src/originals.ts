// The pictures that this page has sent, which it shows without downloading them.
import type { Attached } from "./api";
import { looksLikePicture } from "./summary";

const maxKept = 30;

/** addresses has the local address of each picture, or "" if two have the same name and size. */
const addresses = new Map<string, string>();

const keyOf = ({ name, size }: Attached) => `${size}/${name}`;

export const originalOf = (file: Attached) => addresses.get(keyOf(file));

export const forgetOriginals = () => [...addresses.keys()].forEach(forget);

/** localURL returns a URL for a picture. With this type, a browser shows it in an img element, but never as a page. */
export const localURL = (file: File) => URL.createObjectURL(new Blob([file], { type: "application/octet-stream" }));

export function keepOriginal(file: File) {
  if (!looksLikePicture(file.name)) {
    return;
  }
  const key = keyOf(file);
  const isAmbiguous = addresses.has(key);
  forget(key);
  addresses.set(key, isAmbiguous ? "" : localURL(file));
  [...addresses.keys()].slice(0, -maxKept).forEach(forget);
}

function forget(key: string) {
  URL.revokeObjectURL(addresses.get(key) ?? "");
  addresses.delete(key);
}
