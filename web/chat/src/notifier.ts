import { isParty, isWhisper, type Level, type Message } from "./api";
import { Chime } from "./chime";
import { Marks } from "./marks";
import type { Memory } from "./memory";
import { pause } from "./time";
import { escaped, flattened } from "./words";

/** otherTabDelay is how long a tab leaves a notification to the tab that was used last, in milliseconds. */
const otherTabDelay = 1000;
/** quietTime is the minimum interval between two sounds, in milliseconds. */
const quietTime = 2000;
/** maxPreview is the number of characters of a message that a system notification shows. */
const maxPreview = 200;

type Listener = {
  /** isWatching reports whether the user is looking at the end of a conversation. */
  isWatching(conversation: string): boolean;
  /** exists resolves to false if a message has been deleted. */
  exists(id: string): Promise<boolean>;
  /** onOpen is called when the user clicks a system notification. */
  onOpen(conversation: string): void;
  isMention(message: Message): boolean;
  onChange(): void;
};

/** A Notifier announces messages with a sound and a system notification, in only one tab. */
export class Notifier {
  private readonly tab = Math.random();
  private readonly chime = new Chime();
  /** announced has the order of the last message in each conversation that needs no further notification. */
  private readonly announced: Marks;
  /** shown has the latest notification of each sender in each conversation. */
  private readonly shown = new Set<{ message: Message; notification: Notification }>();
  /** delayed has the messages that are being announced, until their conversation is read. */
  private readonly delayed = new Set<Message>();
  private soundedAt = Number.NEGATIVE_INFINITY;
  /** sound tells whether the last sound could be played. */
  private sound = Promise.resolve(false);
  /** purges counts the calls of dismissDeleted, which may come while a notification is delayed. */
  private purges = 0;
  private muted: boolean;
  private declined: boolean;
  /** levels belong to this browser. The host's window uses those of the chat instead. */
  levels: Record<string, Level>;

  /** preferences stores the choices that outlast a change of passphrase. Release 0.6.0 has stored them in memory. */
  constructor(
    private memory: Memory,
    private preferences: Memory,
    private listener: Listener,
  ) {
    this.announced = new Marks(memory, "announced");
    for (const name of ["muted", "declined"]) {
      preferences.set(name, preferences.get(name) ?? memory.get(name));
    }
    this.muted = preferences.get("muted") ?? false;
    this.declined = preferences.get("declined") ?? false;
    preferences.watch("muted", () => {
      this.muted = preferences.get("muted") ?? false;
      listener.onChange();
    });
    this.levels = memory.get("levels") ?? {};
    memory.watch("levels", () => {
      this.levels = memory.get("levels") ?? {};
      listener.onChange();
    });
    const claim = () => memory.set("lastTab", this.tab);
    addEventListener("click", claim, { capture: true });
    addEventListener("focus", claim);
    claim();
  }

  get isMuted(): boolean {
    return this.muted;
  }

  /** isBlocked reports whether the user wants notifications, but the browser does not allow them. */
  get isBlocked(): boolean {
    return !this.muted && permission() !== "granted";
  }

  setMuted(isMuted: boolean) {
    this.muted = isMuted;
    this.preferences.set("muted", isMuted);
    this.listener.onChange();
    if (!isMuted) {
      this.chime.play();
      this.requestPermission();
    }
  }

  setLevel(conversation: string, level: Level) {
    this.levels[conversation] = level;
    this.memory.set("levels", this.levels);
    this.listener.onChange();
  }

  /** shouldAsk reports whether the page should offer to turn on system notifications. */
  get shouldAsk(): boolean {
    return permission() === "default" && !this.muted && !this.declined;
  }

  /** requestPermission must be called from a click. */
  async requestPermission() {
    if (permission() === "default") {
      await Notification.requestPermission();
      this.decline(); // so that a closed browser prompt does not bring the offer back
    }
  }

  /** decline hides the offer. Muting and unmuting asks again. */
  decline() {
    this.declined = true;
    this.preferences.set("declined", true);
    this.listener.onChange();
  }

  /** skip suppresses notifications for a message and those before it in its conversation. */
  skip({ conversation, order }: Message) {
    this.announced.raise(conversation, order);
  }

  /** announce notifies the user of a message, unless they have seen it or another tab has announced it. */
  async announce(message: Message) {
    if (this.muted || this.listener.isWatching(message.conversation)) {
      this.skip(message);
      return;
    }
    this.delayed.add(message);
    try {
      await this.ring(message);
    } finally {
      this.delayed.delete(message);
    }
  }

  private async ring(message: Message) {
    const { purges } = this;
    if ((this.memory.get("lastTab") ?? this.tab) !== this.tab) {
      await pause(otherTabDelay);
    }
    if (!this.announced.raise(message.conversation, message.order)) {
      return;
    }
    if (performance.now() - this.soundedAt >= quietTime) {
      this.soundedAt = performance.now();
      this.sound = this.chime.play();
    }
    const hasSounded = await this.sound;
    const exists = purges === this.purges || (await this.listener.exists(message.id));
    if (exists && this.delayed.has(message)) {
      this.show(message, hasSounded);
    }
  }

  /** dismiss removes the system notifications of a conversation that has been read. */
  dismiss(conversation: string) {
    for (const message of this.delayed) {
      if (message.conversation === conversation) {
        this.delayed.delete(message);
      }
    }
    this.close((message) => message.conversation === conversation);
  }

  private close(matches: (message: Message) => boolean) {
    for (const entry of this.shown) {
      if (matches(entry.message)) {
        entry.notification.close();
        this.shown.delete(entry);
      }
    }
  }

  /** dismissDeleted removes the system notifications of messages that no longer exist. */
  async dismissDeleted() {
    this.purges++;
    for (const { message } of [...this.shown]) {
      if (!(await this.listener.exists(message.id))) {
        this.close((other) => other === message);
      }
    }
  }

  /** show replaces the sender's system notification in a conversation. Unless silent, it plays the system's sound. */
  private show(message: Message, silent: boolean) {
    if (permission() !== "granted") {
      return;
    }
    const { conversation } = message;
    const body = [...flattened(message.text || (message.file?.name ?? ""))].slice(0, maxPreview).join("");
    this.close((other) => other.conversation === conversation && other.from.conversation === message.from.conversation);
    try {
      const notification = new Notification(titleOf(message, this.listener.isMention(message)), { body, silent });
      notification.addEventListener("click", () => {
        window.focus();
        this.listener.onOpen(conversation);
      });
      this.shown.add({ message, notification });
    } catch {
      // Chrome on Android allows notifications only from a service worker. The sound still plays.
    }
  }
}

/** permission is "denied" where the browser has no system notifications, as on plain HTTP. */
function permission(): NotificationPermission {
  return isSecureContext && "Notification" in window ? Notification.permission : "denied";
}

/** titleOf starts with fixed words, so that a name cannot imitate them, and keeps the marks of a name. */
function titleOf({ conversation, from }: Message, isMention: boolean): string {
  const inPrivate = isParty(conversation) ? "Private message from" : "Whisper from";
  const inRoom = `${isMention ? "Mention" : "Message"} in #${escaped(conversation.slice(1))} by`;
  const kind = isWhisper(conversation) ? inPrivate : inRoom;
  const name = `${from.proved ? "✓ " : ""}${from.doubtful ? "~" : ""}${from.name}`;
  return from.note ? `${kind} ${name} (${from.note})` : `${kind} ${name}`;
}
