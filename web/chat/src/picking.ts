// Turns what the user picks, drops or pastes into a flat list of files.

/** maxBatch is how many files can be sent together. It mirrors talk.MaxBatch. */
export const maxBatch = 1000;

/** A Picked is a file with its path, which starts at the folder that the user chose. */
export type Picked = { path: string; file: File };

/** A Selection is the result of one action. With a failure, it cannot be sent. */
export type Selection = {
  files: Picked[];
  failure?: string;
  /** hidden is the path of one of the hidden files or folders that were left out. */
  hidden?: string;
};

/** clutter matches the files that file managers create and hide. */
const clutter = /\/(\.DS_Store|Thumbs\.db|desktop\.ini)$/;

/** isHidden reports whether a path is hidden within the chosen folder. Such files, like .env, often contain secrets. */
const isHidden = (path: string) => path.includes("/.") && !clutter.test(path);

const byPath = new Intl.Collator(undefined, { numeric: true });

/** arranged sorts the content of folders, which browsers list in no fixed order. Loose files keep the user's order. */
function arranged(files: Picked[]): Picked[] {
  const hasFolder = files.some(({ path }) => path.includes("/"));
  const wanted = files.filter(({ path }) => !clutter.test(path) && !isHidden(path));
  return hasFolder ? wanted.sort((a, b) => byPath.compare(a.path, b.path)) : wanted;
}

export function selectionOf(files: Iterable<File>): Selection {
  const picked = [...files].map((file) => ({ path: file.webkitRelativePath || file.name, file }));
  return { files: arranged(picked), hidden: picked.map(({ path }) => path).find(isHidden) };
}

/** readSelection lists dropped or pasted files and folders. Call it during the event, after which data is empty. */
export async function readSelection(data: DataTransfer): Promise<Selection> {
  const items = [...data.items].filter((item) => item.kind === "file");
  const roots = items.map((item) => ({ entry: item.webkitGetAsEntry(), file: item.getAsFile() }));
  const selection: Selection = { files: [] };
  try {
    for (const { entry, file } of roots) {
      if (entry?.isDirectory) {
        await collect(entry, selection);
      } else if (file) {
        selection.files.push({ path: file.name, file });
      }
    }
  } catch {
    return { ...selection, failure: "The browser cannot read everything in this folder." };
  }
  return { ...selection, files: arranged(selection.files) };
}

/** collect adds the files below an entry. It stops once there are too many, because the tree may be a whole disk. */
async function collect(entry: FileSystemEntry, selection: Selection) {
  const path = entry.fullPath.slice(1);
  if (selection.files.length > maxBatch || clutter.test(path)) {
    return;
  }
  if (isHidden(path)) {
    selection.hidden ??= path;
    return;
  }
  if (entry.isFile) {
    const file = await new Promise<File>((resolve, reject) => (entry as FileSystemFileEntry).file(resolve, reject));
    selection.files.push({ path, file });
    return;
  }
  const reader = (entry as FileSystemDirectoryEntry).createReader();
  for (;;) {
    const children = await new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject));
    if (children.length === 0) {
      return;
    }
    for (const child of children) {
      await collect(child, selection);
    }
  }
}
