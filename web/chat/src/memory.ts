/** A Memory keeps values of one guest in the browser. If the browser refuses, they last as long as the page. */
export class Memory {
  private prefix: string;

  constructor(guest: string) {
    this.prefix = `zyre-chat/${guest}/`;
  }

  get<T>(name: string): T | undefined {
    try {
      return JSON.parse(localStorage.getItem(this.prefix + name) ?? "null") ?? undefined;
    } catch {
      return undefined;
    }
  }

  /** set stores a value, or removes it if it is undefined. */
  set(name: string, value: unknown) {
    try {
      if (value === undefined) {
        localStorage.removeItem(this.prefix + name);
      } else {
        localStorage.setItem(this.prefix + name, JSON.stringify(value));
      }
    } catch {
      // The storage is full or forbidden. The caller still has the value.
    }
  }

  /** watch calls onChange whenever another tab changes a value. */
  watch(name: string, onChange: () => void) {
    addEventListener("storage", (event) => event.key === this.prefix + name && onChange());
  }

  /** all returns the values whose names begin with start. */
  all<T>(start: string): T[] {
    return this.names(start).flatMap((name) => this.get<T>(name) ?? []);
  }

  /** inheritDrafts moves the drafts for rooms from another seat, once. Those for people stay, because their IDs change. */
  inheritDrafts(from: Memory) {
    if (this.get("hasInherited")) {
      return;
    }
    this.set("hasInherited", true);
    for (const name of from.names("draft/#")) {
      this.set(name, from.get(name));
      from.set(name, undefined);
    }
  }

  private names(start: string): string[] {
    try {
      const keys = Object.keys(localStorage).filter((key) => key.startsWith(this.prefix + start));
      return keys.map((key) => key.slice(this.prefix.length));
    } catch {
      return [];
    }
  }
}
