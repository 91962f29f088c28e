import { isWhisper, type Message } from "./api";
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
  /** onOpen is called when the user clicks a system notification. */
  onOpen(conversation: string): void;
  onChange(): void;
};

/** A Notifier announces whispers and mentions with a sound and a system notification, in only one tab. */
export class Notifier {
  private readonly tab = Math.random();
  private readonly chime = new Chime();
  /** announced has the order of the last message in each conversation that needs no further notification. */
  private readonly announced: Marks;
  private readonly shown = new Map<string, Notification>();
  private soundedAt = Number.NEGATIVE_INFINITY;
  /** sound tells whether the last sound could be played. */
  private sound = Promise.resolve(false);
  private muted: boolean;
  private declined: boolean;

  constructor(
    private memory: Memory,
    private listener: Listener,
  ) {
    this.announced = new Marks(memory, "announced");
    this.muted = memory.get("muted") ?? false;
    this.declined = memory.get("declined") ?? false;
    memory.watch("muted", () => {
      this.muted = memory.get("muted") ?? false;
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

  setMuted(isMuted: boolean) {
    this.muted = isMuted;
    this.memory.set("muted", isMuted);
    this.listener.onChange();
    if (!isMuted) {
      this.chime.play();
      this.requestPermission();
    }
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
    this.memory.set("declined", true);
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
    this.show(message, await this.sound);
  }

  /** dismiss removes the system notification of a conversation that has been read. */
  dismiss(conversation: string) {
    this.shown.get(conversation)?.close();
    this.shown.delete(conversation);
  }

  /** show replaces the system notification of a conversation. Unless silent, it plays the system's sound. */
  private show(message: Message, silent: boolean) {
    if (permission() !== "granted") {
      return;
    }
    const { conversation } = message;
    const body = [...flattened(message.text || (message.file?.name ?? ""))].slice(0, maxPreview).join("");
    this.dismiss(conversation);
    try {
      const notification = new Notification(titleOf(message), { body, silent });
      notification.addEventListener("click", () => {
        window.focus();
        this.listener.onOpen(conversation);
      });
      this.shown.set(conversation, notification);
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
function titleOf({ conversation, from }: Message): string {
  const kind = isWhisper(conversation) ? "Whisper from" : `Mention in #${escaped(conversation.slice(1))} by`;
  const name = `${from.proved ? "✓ " : ""}${from.doubtful ? "~" : ""}${from.name}`;
  return from.note ? `${kind} ${name} (${from.note})` : `${kind} ${name}`;
}
