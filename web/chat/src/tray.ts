import type { Picked, Selection } from "./picking";

const isSame = (a: Picked, b: Picked) =>
  a.path === b.path && a.file.size === b.file.size && a.file.lastModified === b.file.lastModified;

/** A Tray holds the files that were chosen for each conversation. Nothing in it leaves the browser. */
export class Tray {
  private selections = new Map<string, Selection>();

  constructor(private onChange: () => void) {}

  get(conversation: string): Selection | undefined {
    return this.selections.get(conversation);
  }

  /** add appends files to those that are waiting, except for any that are already there. */
  add(conversation: string, added: Selection) {
    const { files, failure, hidden }: Selection = this.get(conversation) ?? { files: [] };
    this.selections.set(conversation, {
      files: [...files, ...added.files.filter((picked) => !files.some((other) => isSame(picked, other)))],
      failure: added.failure ?? failure,
      hidden: added.hidden ?? hidden,
    });
    this.onChange();
  }

  remove(conversation: string, removed: Picked[]) {
    const selection = this.get(conversation);
    const unwanted = new Set(removed);
    const files = selection?.files.filter((picked) => !unwanted.has(picked)) ?? [];
    if (files.length === 0) {
      this.clear(conversation);
      return;
    }
    this.selections.set(conversation, { ...selection, files });
    this.onChange();
  }

  clear(conversation: string) {
    this.selections.delete(conversation);
    this.onChange();
  }
}
