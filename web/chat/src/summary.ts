// Names and limits for a set of files.
import type { IconName } from "./icon";
import { maxBatch, type Selection } from "./picking";
import { escaped, size } from "./words";

export const looksLikePicture = (name: string) => /\.(png|jpe?g|gif|webp)$/i.test(name);

export const counted = (n: number, noun: string) => `${n.toLocaleString("en")} ${noun}${n === 1 ? "" : "s"}`;

/** folderOf returns the folder that contains all paths, if there is one. */
export function folderOf(paths: string[]): string | undefined {
  const top = paths[0]?.split("/")[0];
  return paths.every((path) => path.startsWith(`${top}/`)) ? top : undefined;
}

/** summarize returns the label of a card for files. */
export function summarize(paths: string[], bytes: number): { icon: IconName; name: string; detail: string } {
  const folder = folderOf(paths);
  if (folder) {
    return { icon: "folder", name: escaped(folder), detail: `${counted(paths.length, "file")} · ${size(bytes)}` };
  }
  const arePhotos = paths.length > 0 && paths.every(looksLikePicture);
  const name = paths.length === 1 ? escaped(paths[0] ?? "") : counted(paths.length, arePhotos ? "photo" : "file");
  return { icon: arePhotos ? "photo" : "file", name, detail: size(bytes) };
}

/** objectionTo returns the reason why a selection can never be sent, if there is one. */
export function objectionTo({ files, failure }: Selection, maxFile: number): string | undefined {
  const tooLarge = files.find(({ file }) => file.size > maxFile);
  if (failure) {
    return failure;
  }
  if (files.length === 0) {
    return "There is nothing to send: the folder is empty.";
  }
  if (files.length > maxBatch) {
    return `You can send up to ${counted(maxBatch, "file")} at a time. Send fewer, or put them in a ZIP archive.`;
  }
  return tooLarge && `${escaped(tooLarge.path)} is too large. You can send files of up to ${size(maxFile)}.`;
}
