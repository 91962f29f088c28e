import { Refusal } from "./api";
import type { Connection } from "./connection";
import type { Memory } from "./memory";
import { keepOriginal } from "./originals";
import type { Picked } from "./picking";
import { pause } from "./time";
import { newKey, Transfer } from "./transfer";

// Delays before the next attempt, in milliseconds.
const textRetryDelay = 500;
const fileRetryDelay = 3000;

/** An Unsent is a text or a set of files that the server has not confirmed. Its key makes sending it idempotent. */
export type Unsent = {
  key: string;
  serial: number;
  conversation: string;
  text: string;
  transfer?: Transfer;
  /** delay says why files are waiting, and failure why a text or files are not retried. */
  delay?: string;
  failure?: string;
  /** needsConsent means that failure is a warning, and that nothing has been uploaded yet. */
  needsConsent?: boolean;
  isInterrupted?: boolean;
};

/** An Outbox sends texts in their order, and files in theirs. Texts survive a reload. */
export class Outbox {
  items: Unsent[];
  /** textDelay says why the texts are waiting, until all are sent. */
  textDelay?: string;
  /** keepsLocation is deliberately forgotten with the page, so that nobody leaves it on by mistake. */
  keepsLocation = false;
  private isSendingTexts = false;
  private isSendingFiles = false;
  /** wake ends the delay before the next attempt to send files. */
  private wake = () => {};

  constructor(
    private connection: Connection,
    private memory: Memory,
    private onChange: () => void,
  ) {
    this.items = memory.all<Unsent>("unsent/").sort((a, b) => a.serial - b.serial);
    addEventListener("online", () => this.wake());
    addEventListener("beforeunload", (event) => {
      if (this.nextFiles()) {
        event.preventDefault();
      }
    });
  }

  add(content: Pick<Unsent, "conversation" | "text" | "transfer" | "failure" | "needsConsent">) {
    const serial = Math.max(Date.now(), (this.items.at(-1)?.serial ?? 0) + 1);
    const item = { ...content, key: newKey(), serial };
    this.items.push(item);
    this.store(item);
    this.flush();
  }

  /** addFiles queues files that are sent together. With a warning, they wait until the user confirms again. */
  addFiles(conversation: string, files: Picked[], warning?: string) {
    for (const { file } of files) {
      keepOriginal(file);
    }
    const onProgress = () => {
      const item = this.items.find((other) => other.transfer === transfer);
      Object.assign(item ?? {}, { delay: undefined, isInterrupted: false });
      this.onChange();
    };
    const transfer = new Transfer(files, this.keepsLocation ? "keep" : "remove", this.memory, onProgress);
    const needsConsent = warning !== undefined;
    this.add({ conversation, text: "", transfer, failure: warning, needsConsent });
  }

  /** keepLocation sets whether photos keep their location. Turning it off also applies to those not yet sent. */
  keepLocation(keeps: boolean) {
    this.keepsLocation = keeps;
    for (const { transfer } of this.items) {
      if (!keeps && transfer?.location === "keep") {
        transfer.location = "remove";
      }
    }
    this.onChange();
  }

  /** remove discards an item, and cancels its upload. */
  remove(item: Unsent) {
    item.transfer?.cancel();
    this.forget(item);
    this.wake();
  }

  /** cancelFiles ends all uploads, which would otherwise continue with whichever chat answers next. */
  cancelFiles() {
    for (const item of this.items.filter(({ transfer }) => transfer)) {
      item.transfer?.cancel();
      item.failure = "Canceled.";
    }
    this.wake();
  }

  tryAgain(item: Unsent) {
    item.failure = undefined;
    item.needsConsent = false;
    this.store(item);
    this.flush();
  }

  /** flush sends what is waiting. */
  flush() {
    this.wake();
    this.sendTexts();
    this.sendFiles();
  }

  private forget(item: Unsent) {
    this.items = this.items.filter((other) => other !== item);
    this.memory.set(`unsent/${item.key}`, undefined);
    this.onChange();
  }

  private store(item: Unsent) {
    if (!item.transfer && this.items.includes(item)) {
      this.memory.set(`unsent/${item.key}`, item);
    }
    this.onChange();
  }

  private async sendTexts() {
    if (this.isSendingTexts) {
      return;
    }
    this.isSendingTexts = true;
    while (this.connection.isOpen) {
      const item = this.items.find(({ failure, transfer }) => !failure && !transfer);
      if (!item) {
        break;
      }
      try {
        await this.connection.ask({ do: "say", conversation: item.conversation, key: item.key, text: item.text });
        this.forget(item);
      } catch (error) {
        if (error instanceof Refusal && error.retry) {
          this.textDelay = error.message;
        } else if (error instanceof Refusal) {
          item.failure = error.message;
        }
        this.store(item);
        await pause(item.failure ? 0 : textRetryDelay);
      }
    }
    this.isSendingTexts = false;
    this.textDelay = undefined;
    this.onChange();
  }

  private nextFiles(): Unsent | undefined {
    return this.items.find(({ failure, transfer }) => !failure && transfer);
  }

  /** sendFiles does not wait for the WebSocket, which a phone closes while the page is hidden. */
  private async sendFiles() {
    if (this.isSendingFiles || !this.nextFiles()) {
      return;
    }
    this.isSendingFiles = true;
    for (let item = this.nextFiles(); item?.transfer; item = this.nextFiles()) {
      try {
        await item.transfer.run(item.conversation);
        this.forget(item);
      } catch (error) {
        await this.afterError(item, item.transfer, error);
      }
    }
    this.isSendingFiles = false;
  }

  private async afterError(item: Unsent, transfer: Transfer, error: unknown) {
    item.isInterrupted = !(error instanceof Refusal);
    if (error instanceof Refusal) {
      item[error.retry ? "delay" : "failure"] = error.message;
    }
    this.onChange();
    // A hidden tab may fire a timer only once a minute, so an upload that was making progress continues at once.
    const canContinue = item.isInterrupted && transfer.hasAdvanced;
    if (!item.failure && !canContinue && this.items.includes(item)) {
      await new Promise<void>((resolve) => {
        this.wake = resolve;
        setTimeout(resolve, fileRetryDelay);
      });
    }
  }
}
