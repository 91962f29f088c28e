import type { Party, Person, Presence, Summary, Who } from "./api";
import { Marks } from "./marks";
import type { Memory } from "./memory";

/** Contacts lists the people and private conversations that the presence and the summaries of a chat contain. */
export class Contacts {
  /** started is the private conversation that was created last. The server lists it only once it has a message. */
  private started?: Party;
  /** removed has the order of the last whisper with each person at the time when the user removed them. */
  private readonly removed: Marks;

  constructor(
    private chat: { presence?: Presence; summaries: Record<string, Summary> },
    private memory: Memory,
  ) {
    this.started = memory.get("party");
    this.removed = new Marks(memory, "removed");
  }

  /** people returns everybody else, including those who are known only from their whispers. */
  get people(): Person[] {
    const { presence, summaries } = this.chat;
    const known = presence?.people ?? [];
    const listed = new Set([presence?.self, ...known].map((who) => who?.conversation));
    const removed = this.removed.all();
    const gone = Object.entries(summaries).flatMap(([conversation, summary]) => {
      const isRemoved = summary.unread === 0 && summary.last <= (removed[conversation] ?? -1);
      return summary.with && !listed.has(conversation) && !isRemoved ? { ...summary.with, here: false } : [];
    });
    return [...known, ...gone];
  }

  /** parties returns the private conversations, most recent first. */
  get parties(): Party[] {
    const summaries = Object.values(this.chat.summaries).sort((a, b) => b.last - a.last);
    const parties = summaries.flatMap((summary) => summary.party ?? []);
    const isListed = parties.some((party) => party.conversation === this.started?.conversation);
    return this.started && !isListed ? [this.started, ...parties] : parties;
  }

  /** membersOf returns the other people in a whisper or a private conversation. */
  membersOf(conversation: string): Person[] {
    const known = (id: string) => this.chat.presence?.people.find((person) => person.conversation === id);
    const party = this.parties.find((other) => other.conversation === conversation);
    const partner = known(conversation) ?? this.chat.summaries[conversation]?.with;
    const members: Who[] = party?.others ?? (partner ? [partner] : []);
    return members.map((who) => known(who.conversation) ?? { ...who, here: false });
  }

  start(party: Party) {
    this.started = party;
    this.memory.set("party", party);
  }

  /** remove hides a person whom the chat no longer knows, until there is a new whisper. */
  remove({ conversation }: Who) {
    this.removed.set(conversation, this.chat.summaries[conversation]?.last ?? 0);
  }
}
