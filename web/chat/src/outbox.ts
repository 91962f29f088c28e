import { Refusal, upload } from "./api";
import type { Connection } from "./connection";
import type { Memory } from "./memory";
import { keepOriginal } from "./originals";
import { pause } from "./time";

/** maxBreaks is how often an upload may break off before the guest has to ask for another try. */
const maxBreaks = 5;

/** An Unsent is a text or file that the server has not confirmed. By its key, the server takes it only once. */
export type Unsent = {
  key: string;
  serial: number;
  conversation: string;
  text: string;
  file?: File;
  sentBytes?: number;
  breaks?: number;
  /** delay says why a file waits, and failure why a text or file is not tried again. */
  delay?: string;
  failure?: string;
  abort?: AbortController;
};

type Lane = "texts" | "files";

/** newKey does without crypto.randomUUID, which plain HTTP lacks. */
const newKey = () => crypto.getRandomValues(new Uint32Array(4)).join("-");

/** An Outbox sends texts in their order, and files in theirs. Texts outlast the page. */
export class Outbox {
  items: Unsent[];
  /** textDelay says why the texts wait, until all are sent. */
  textDelay?: string;
  private busy = new Set<Lane>();

  constructor(
    private connection: Connection,
    private memory: Memory,
    private onChange: () => void,
  ) {
    this.items = memory.all<Unsent>("unsent/").sort((a, b) => a.serial - b.serial);
    addEventListener("beforeunload", (event) => {
      if (this.items.some((item) => item.file && !item.failure)) {
        event.preventDefault();
      }
    });
  }

  add(content: Pick<Unsent, "conversation" | "text" | "file" | "failure">) {
    const serial = Math.max(Date.now(), (this.items.at(-1)?.serial ?? 0) + 1);
    const item = { ...content, key: newKey(), serial };
    this.items.push(item);
    if (item.file) {
      keepOriginal(item.file);
    }
    this.store(item);
    this.flush();
  }

  remove(item: Unsent) {
    this.items = this.items.filter((other) => other !== item);
    this.memory.set(`unsent/${item.key}`, undefined);
    item.abort?.abort();
    this.onChange();
  }

  tryAgain(item: Unsent) {
    item.failure = undefined;
    item.breaks = 0;
    this.store(item);
    this.flush();
  }

  /** flush sends what waits, for as long as the connection is open. */
  flush() {
    this.drain("texts");
    this.drain("files");
  }

  private store(item: Unsent) {
    if (!item.file && this.items.includes(item)) {
      this.memory.set(`unsent/${item.key}`, item);
    }
    this.onChange();
  }

  private async drain(lane: Lane) {
    if (this.busy.has(lane)) {
      return;
    }
    this.busy.add(lane);
    while (this.connection.isOpen) {
      const next = this.items.find((item) => !item.failure && (item.file ? "files" : "texts") === lane);
      if (!next) {
        break;
      }
      try {
        await this.send(next);
        this.remove(next);
      } catch (error) {
        this.noteError(next, error);
        await pause(next.failure ? 0 : next.file ? 3000 : 500);
      }
    }
    this.busy.delete(lane);
    if (lane === "texts") {
      this.textDelay = undefined;
      this.onChange();
    }
  }

  private async send(item: Unsent) {
    const { conversation, key, text, file } = item;
    if (!file) {
      await this.connection.ask({ do: "say", conversation, key, text });
      return;
    }
    item.abort = new AbortController();
    await upload({ conversation, key, file, signal: item.abort.signal }, (bytes) => {
      item.sentBytes = bytes;
      this.onChange();
    });
  }

  private noteError(item: Unsent, error: unknown) {
    item.sentBytes = 0;
    if (error instanceof Refusal && error.retry && !item.file) {
      this.textDelay = error.message;
    } else if (error instanceof Refusal) {
      item[error.retry ? "delay" : "failure"] = error.message;
    } else if (item.file) {
      item.breaks = (item.breaks ?? 0) + 1;
      item.failure = item.breaks >= maxBreaks ? "The upload keeps breaking off." : undefined;
    }
    this.store(item);
  }
}
