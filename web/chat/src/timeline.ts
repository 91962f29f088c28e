import { type Message, type Place, rowKey } from "./api";
import type { Connection } from "./connection";

/** maxShown limits the messages in the page, however long a conversation is. */
const maxShown = 500;
/** step is how many messages are read on each side of a place. */
const step = 100;
const theEnd = Number.MAX_SAFE_INTEGER;

/** A Target is what the list should scroll to: its end, the mark of the first unread, or a row by its key. */
export type Target = "end" | "unread" | { id: string };

const compare = (a: Message, b: Message) => a.order - b.order || Number(a.id > b.id) - Number(a.id < b.id);

/** A Timeline is the part of one conversation that is in the page. It has no gaps. */
export class Timeline {
  messages: Message[] = [];
  hasOlder = false;
  hasNewer = false;
  isLoaded = false;
  /** isStale means that messages may have been missed, so new ones cannot be appended. */
  isStale = true;
  /** isFollowing means that the reader is at the end, and stays there. */
  isFollowing = true;
  /** unreadAfter is the order of the last message before the mark of the first unread. */
  unreadAfter?: number;
  /** found is the message that a search has led to. */
  found?: Message;
  /** target is set until the list has scrolled there. */
  target?: Target;
  /** visible is the first message on the screen. */
  visible: Place = { order: theEnd };
  /** earlierTitle is set if the conversation exists only in the earlier history, so that nobody can write to it. */
  earlierTitle?: string;
  private reads = 0;

  constructor(
    readonly conversation: string,
    private connection: Connection,
    private onChange: () => void,
  ) {}

  showEnd() {
    return this.read({ order: theEnd }, step, "end");
  }

  showUnread(readUpTo: number) {
    this.unreadAfter = readUpTo;
    return this.read({ order: readUpTo }, maxShown - step, "unread");
  }

  showMessage(message: Message) {
    return this.read({ order: message.order, message: message.id }, step, { id: rowKey(message) });
  }

  /** showVisible reads the messages around those on the screen, which stay in their place. */
  showVisible() {
    return this.read(this.visible, step);
  }

  /** extend is like showVisible for a reader who nears an edge. The next connection or scroll retries after a failure. */
  extend() {
    if (this.reads === 0 && !this.isStale) {
      this.showVisible().catch(() => {});
    }
  }

  /** follow goes to the end, and stays there. */
  follow() {
    this.isFollowing = true;
    this.target = "end";
    if (this.hasNewer) {
      this.showEnd().catch(() => {}); // the next connection shows the end
    }
    this.onChange();
  }

  /** add takes messages that are new or have changed. */
  add(messages: Message[]) {
    if (this.isStale || messages.length === 0) {
      return;
    }
    const first = this.hasOlder ? (this.messages[0]?.order ?? 0) : -1;
    const last = this.hasNewer ? (this.messages.at(-1)?.order ?? 0) : theEnd;
    const fitting = messages.filter((m) => m.order >= first && m.order <= last);
    // The last message of a batch stands for all of it.
    const rows = new Map([...this.messages, ...fitting].sort(compare).map((m) => [rowKey(m), m]));
    // An earlier message of a batch also reports the state of the whole batch.
    for (const message of messages) {
      const row = rows.get(rowKey(message));
      if (row && row.state !== message.state) {
        rows.set(rowKey(message), { ...row, state: message.state, reason: message.reason });
      }
    }
    const all = [...rows.values()].sort(compare);
    const isOverfull = all.length > maxShown;
    if (this.isFollowing) {
      this.messages = all.slice(-maxShown);
      this.hasOlder ||= isOverfull;
    } else {
      this.messages = all.slice(0, maxShown);
      this.hasNewer ||= isOverfull;
    }
  }

  private async read(place: Place, after: number, target?: Target) {
    this.reads++;
    try {
      const { conversation } = this;
      const reply = await this.connection.ask({ do: "read", conversation, ...place, before: step, after, fold: true });
      this.messages = reply.messages ?? [];
      for (const batch of this.messages.flatMap((message) => message.batch ?? [])) {
        batch.present = reply.batches?.[batch.id];
      }
      this.hasOlder = reply.hasOlder ?? false;
      this.hasNewer = reply.hasNewer ?? false;
      this.isLoaded = true;
      this.isStale = false;
      this.target = target;
      if (target) {
        this.isFollowing = target === "end";
      } else if (this.isFollowing) {
        this.follow(); // the reader has gone to the end meanwhile
      }
      this.onChange();
    } finally {
      this.reads--;
    }
  }
}
