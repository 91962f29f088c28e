import type { Connection } from "./connection";
import { pause } from "./time";

/** reportInterval is the minimum time between two rounds of reports, in milliseconds. */
const reportInterval = 300;

/** Receipts tells the chat what the host has read, so that the terminal and other devices agree with this page. */
export class Receipts {
  private pending = new Map<string, number>();
  private isReporting = false;

  constructor(private connection: Connection) {}

  /** isPending reports whether the chat may not know yet how far a conversation was read. */
  isPending(conversation: string): boolean {
    return this.pending.has(conversation);
  }

  add(conversation: string, order: number) {
    this.pending.set(conversation, order);
    this.flush();
  }

  /** flush reports what is pending, for as long as there is a connection. */
  async flush() {
    if (this.isReporting) {
      return;
    }
    this.isReporting = true;
    while (this.pending.size > 0 && this.connection.isOpen) {
      for (const [conversation, order] of [...this.pending]) {
        await this.report(conversation, order);
      }
      await pause(reportInterval);
    }
    this.isReporting = false;
  }

  private async report(conversation: string, order: number) {
    try {
      await this.connection.ask({ do: "seen", conversation, order });
    } catch {
      return; // it stays pending
    }
    if (this.pending.get(conversation) === order) {
      this.pending.delete(conversation);
    }
  }
}
