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
    try {
      const keys = Object.keys(localStorage).filter((key) => key.startsWith(this.prefix + start));
      return keys.flatMap((key) => this.get<T>(key.slice(this.prefix.length)) ?? []);
    } catch {
      return [];
    }
  }
}
