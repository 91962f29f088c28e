import { type Frame, isWhisper, type Message, type Person, type Presence, type Role, type Summary } from "./api";
import { Connection, type Ending } from "./connection";
import { Marks } from "./marks";
import { mentionOf } from "./markup";
import { Memory } from "./memory";
import { Notifier } from "./notifier";
import { Outbox } from "./outbox";
import type { Selection } from "./picking";
import { Receipts } from "./receipts";
import { secretWarning } from "./secrets";
import { objectionTo } from "./summary";
import { pause } from "./time";
import { Timeline } from "./timeline";
import { escaped, isWhisperCommand } from "./words";

/** refreshTime is the minimum interval between two refreshes, in milliseconds. */
const refreshTime = 300;

/** A Chat is all that the page knows of a guest's seat. It calls onChange when the page should be drawn again. */
export class Chat {
  onChange = () => {};
  presence?: Presence;
  summaries: Record<string, Summary> = {};
  timeline?: Timeline;
  /** outage is set while there is no connection. It has the server's reason, or is empty. */
  outage?: string;
  ending?: Ending;
  /** leftRoom is the room that was open when the host left it, until the guest goes on. */
  leftRoom?: string;
  readonly memory: Memory;
  readonly connection: Connection;
  readonly outbox: Outbox;
  readonly notifier: Notifier;
  /** read has the order up to which the guest has read each conversation. */
  private readonly read: Marks;
  private readonly receipts: Receipts;
  private drafts = new Map<string, string>();
  private hasBeenAway = true;
  private hasSummaries = false;
  private needsRefresh = false;
  private isRefreshing = false;

  constructor(
    guest: string,
    readonly role: Role,
  ) {
    this.memory = new Memory(guest);
    this.read = new Marks(this.memory, "read");
    this.memory.watch("read", () => this.followOtherTab());
    this.notifier = new Notifier(this.memory, {
      isWatching: (conversation) => document.hasFocus() && this.isAtEndOf(conversation),
      onOpen: (conversation) => this.open(conversation),
      onChange: () => this.onChange(),
    });
    this.connection = new Connection(role, {
      onFrame: (frame) => this.receive(frame),
      onOpen: () => {
        this.outage = undefined;
        this.hasBeenAway = true;
        this.outbox.flush();
        this.receipts.flush();
      },
      onLost: (reason) => {
        this.outage = reason;
        this.onChange();
      },
      onEnd: (ending) => {
        this.ending = ending;
        this.onChange();
      },
    });
    this.outbox = new Outbox(this.connection, this.memory, () => this.onChange());
    this.receipts = new Receipts(this.connection);
    this.connection.connect();
  }

  /** people returns everybody else, and those who have left only whispers behind. */
  get people(): Person[] {
    const known = this.presence?.people ?? [];
    const partners = Object.values(this.summaries).flatMap((summary) => summary.with ?? []);
    const gone = partners.filter((who) => !known.some((p) => p.conversation === who.conversation));
    return [...known, ...gone.map((who) => ({ ...who, here: false }))];
  }

  unread(conversation: string): number {
    return this.summaries[conversation]?.unread ?? 0;
  }

  get allUnread(): number {
    return Object.values(this.summaries).reduce((sum, summary) => sum + summary.unread, 0);
  }

  /** open shows a conversation: at a message that was found, at its first unread, or at its end. */
  open(conversation: string, found?: Message) {
    if (conversation === this.timeline?.conversation && !found) {
      return;
    }
    this.leftRoom = undefined;
    this.timeline = new Timeline(conversation, this.connection, () => this.onChange());
    this.timeline.found = found;
    this.memory.set("open", conversation);
    this.refresh();
    this.onChange();
  }

  /** whyGone returns a sentence for a room that the host has left, and otherwise nothing. */
  whyGone(conversation: string): string | undefined {
    const isThere = isWhisper(conversation) || this.presence?.rooms.some((room) => room.conversation === conversation);
    const who = this.role === "guest" ? "The host has" : "You have";
    return isThere ? undefined : `${who} left the room ${escaped(conversation.slice(1))}.`;
  }

  draft(conversation: string): string {
    return this.drafts.get(conversation) ?? this.memory.get(`draft/${conversation}`) ?? "";
  }

  /** setDraft keeps what the guest is writing. It outlasts the page unless it is too long. */
  setDraft(conversation: string, text: string) {
    const fits = text !== "" && text.length <= (this.presence?.maxText ?? 0);
    this.drafts.set(conversation, text);
    this.memory.set(`draft/${conversation}`, fits ? text : undefined);
  }

  say(text: string) {
    const conversation = this.prepareToSend();
    if (conversation) {
      this.outbox.add({ conversation, text });
    }
  }

  /** attach sends the files of one action together. */
  attach(selection: Selection) {
    const conversation = this.prepareToSend();
    if (conversation) {
      this.outbox.setHidden(selection.hidden);
      const objection = objectionTo(selection, this.presence?.maxFile ?? 0);
      const warning = secretWarning(selection.files, this.presence?.secretNames ?? []);
      this.outbox.addFiles(conversation, selection.files, objection, warning);
    }
  }

  /** markRead marks the open conversation as read if the guest has seen its end. */
  markRead() {
    const { timeline } = this;
    const summary = timeline && this.summaries[timeline.conversation];
    if (!summary || timeline.isStale || !this.isAtEndOf(timeline.conversation)) {
      return;
    }
    if (document.hasFocus()) {
      this.notifier.dismiss(timeline.conversation);
    }
    if (this.read.raise(timeline.conversation, summary.last) || summary.unread > 0) {
      summary.unread = 0;
      if (this.role !== "guest") {
        this.receipts.add(timeline.conversation, summary.last);
      }
      this.onChange();
    }
  }

  /** isAtEndOf reports whether the page is visible and shows new messages of a conversation as they arrive. */
  private isAtEndOf(conversation: string): boolean {
    const { timeline } = this;
    return !document.hidden && timeline?.conversation === conversation && timeline.isFollowing && !timeline.hasNewer;
  }

  /** followOtherTab clears the counts of the conversations that another tab has read. */
  private followOtherTab() {
    const read = this.read.all();
    for (const [conversation, summary] of Object.entries(this.summaries)) {
      if (summary.unread > 0 && (read[conversation] ?? 0) >= summary.last) {
        summary.unread = 0;
        this.notifier.dismiss(conversation);
      }
    }
    this.onChange();
  }

  /** followChat adopts the marks that the chat stores for the host, who may also read in the terminal or on a phone. */
  private followChat() {
    for (const [conversation, { read, unread }] of Object.entries(this.summaries)) {
      const previous = this.read.get(conversation) ?? 0;
      if (read === undefined || this.receipts.isPending(conversation)) {
        continue;
      }
      this.read.set(conversation, read);
      if (unread === 0 && read > previous) {
        this.notifier.dismiss(conversation);
      }
    }
  }

  /** prepareToSend scrolls to the end of the open conversation, and returns it. */
  private prepareToSend(): string | undefined {
    if (this.timeline) {
      this.leftRoom = undefined;
      this.timeline.unreadAfter = undefined;
      this.timeline.follow();
    }
    return this.timeline?.conversation;
  }

  private receive({ presence, stale, recount, messages = [] }: Frame) {
    if (presence) {
      this.setPresence(presence);
    }
    if (stale) {
      this.refresh();
    } else if (recount) {
      this.summarize().catch(() => this.refresh());
    }
    for (const message of messages) {
      this.count(message);
    }
    this.timeline?.add(messages.filter((m) => m.conversation === this.timeline?.conversation));
    this.onChange();
  }

  private setPresence(presence: Presence) {
    const rooms = presence.rooms.map((room) => room.conversation);
    const hadSameRooms = String(this.presence?.rooms.map((room) => room.conversation)) === String(rooms);
    const wanted = this.timeline?.conversation ?? this.memory.get<string>("open");
    const isPossible = wanted !== undefined && (isWhisper(wanted) || rooms.includes(wanted));
    const conversation = isPossible ? wanted : rooms[0];
    this.presence = presence;
    if (conversation === undefined) {
      this.timeline = undefined;
    } else {
      this.open(conversation);
    }
    if (wanted !== undefined && !isPossible) {
      this.noteLeft(wanted);
    }
    if (!hadSameRooms) {
      this.refresh();
    }
  }

  /** noteLeft shows the draft of a room that was left as an unsent message. In the input box, it could be sent to the wrong people. */
  private noteLeft(conversation: string) {
    const text = this.draft(conversation);
    this.leftRoom = conversation;
    if (text.trim() !== "" && !isWhisperCommand(text)) {
      this.setDraft(conversation, "");
      this.outbox.add({
        conversation,
        text,
        failure: `${this.role === "guest" ? "The host" : "You"} had left the room.`,
      });
    }
  }

  private count(message: Message) {
    const { conversation, order, own } = message;
    const summary = this.summaries[conversation] ?? { last: 0, unread: 0 };
    if (order <= summary.last) {
      return;
    }
    const isNews = !own && (!message.batch || message.batch.id !== summary.batch); // a batch counts once
    const isUnread = isNews && order > (this.read.get(conversation) ?? 0);
    const isFirstUnread = isUnread && summary.unread === 0;
    if (isFirstUnread && document.hidden && this.timeline?.conversation === conversation) {
      this.timeline.unreadAfter = summary.last;
    }
    this.summaries[conversation] = {
      last: order,
      batch: message.batch?.id ?? summary.batch,
      unread: summary.unread + (isUnread ? 1 : 0),
      with: message.to && (own ? message.to : message.from),
    };
    if (isNews && this.isForMe(message)) {
      this.notifier.announce(message);
    }
  }

  private isForMe({ conversation, text }: Message): boolean {
    const name = this.presence?.self.name;
    return isWhisper(conversation) || (name !== undefined && mentionOf(name).test(text));
  }

  /** refresh reads the counts and the open conversation again. Calls that come meanwhile cause one more round. */
  private async refresh() {
    this.needsRefresh = true;
    if (this.timeline) {
      this.timeline.isStale = true;
    }
    if (this.isRefreshing) {
      return;
    }
    this.isRefreshing = true;
    while (this.needsRefresh && this.connection.isOpen) {
      try {
        await this.summarize();
        this.needsRefresh = false;
        await this.reload();
      } catch {
        this.needsRefresh = true;
      }
      if (this.needsRefresh) {
        await pause(refreshTime);
      }
    }
    this.isRefreshing = false;
  }

  private async summarize() {
    const read = { ...this.read.all() };
    const reply = await this.connection.ask({ do: "summarize", read });
    this.summaries = reply.summaries ?? {};
    for (const { conversation } of this.presence?.rooms ?? []) {
      // A mark beyond the last message is from a history that the host no longer has.
      const last = this.summaries[conversation]?.last ?? 0;
      if ((read[conversation] ?? Number.POSITIVE_INFINITY) > last) {
        this.read.set(conversation, last);
      }
    }
    this.followChat();
    // Messages that arrived in a burst or during an outage are announced, but not those from before the page opened.
    for (const alert of Object.values(this.summaries).flatMap((summary) => summary.alert ?? [])) {
      if (this.hasSummaries) {
        this.notifier.announce(alert);
      } else {
        this.notifier.skip(alert);
      }
    }
    this.hasSummaries = true;
    this.followOtherTab();
  }

  private async reload() {
    const { timeline } = this;
    if (!timeline) {
      return;
    }
    const isArriving = this.hasBeenAway || !timeline.isLoaded;
    if (timeline.found && !timeline.isLoaded) {
      await timeline.showMessage(timeline.found);
    } else if (!timeline.isFollowing) {
      await timeline.showVisible();
    } else if (isArriving && this.unread(timeline.conversation) > 0) {
      await timeline.showUnread(this.read.get(timeline.conversation) ?? 0);
    } else {
      await timeline.showEnd();
    }
    this.hasBeenAway = false;
  }
}
