// How conversations are listed, in the sidebar and in the switcher.
import type { ComponentChildren } from "preact";
import type { Party, Person, Presence, Who } from "./api";
import type { Chat } from "./chat";
import { Icon, type IconName } from "./icon";
import { Avatar, Name, Note } from "./who";

export const notesTitle = "Notes to self";

/** A Listing is a conversation in a list. name is the text by which it is found. */
export type Listing = { conversation: string; name: string; label: ComponentChildren };

function simple(conversation: string, icon: IconName, name: string): Listing {
  const label = (
    <>
      <Icon name={icon} />
      <span class="label">
        <bdi class="name">{name}</bdi>
      </span>
    </>
  );
  return { conversation, name, label };
}

function ofParty({ conversation, others }: Party): Listing {
  const label = (
    <>
      <Icon name="people" />
      <span class="label">
        <Names people={others} /> <small>{others.length + 1} people</small>
      </span>
    </>
  );
  return { conversation, name: others.map(nameOf).join(" "), label };
}

function ofPerson(person: Person): Listing {
  return { conversation: person.conversation, name: nameOf(person), label: <PersonLabel person={person} /> };
}

export const nameOf = (who: Who) => who.unquoted ?? who.name;

export function listingsOf(chat: Chat, { rooms, self }: Presence) {
  const sorted = [...rooms].sort((a, b) => a.name.localeCompare(b.name));
  return {
    rooms: sorted.map((room) => simple(room.conversation, "room", room.name)),
    personal: [simple(self.conversation, "note", notesTitle), ...chat.contacts.parties.map(ofParty)],
    people: chat.contacts.people.map(ofPerson),
  };
}

export function unreadFirst(chat: Chat, listings: Listing[]): Listing[] {
  const hasUnread = ({ conversation }: Listing) => Number(chat.unread(conversation) > 0);
  return [...listings].sort((a, b) => hasUnread(b) - hasUnread(a));
}

export function Names({ people }: { people: Who[] }) {
  return <span class="name">{people.map((who, i) => [i > 0 && ", ", <Name key={who.conversation} who={who} />])}</span>;
}

export function PersonLabel({ person, status }: { person: Person; status?: string }) {
  const details = [status ?? (person.here ? "here" : "away"), person.isHost && "your host"];
  return (
    <>
      <Avatar who={person} here={person.here} />
      <span class={person.here ? "label" : "label soft"}>
        <Name who={person} />{" "}
        <small>
          {details.filter(Boolean).join(" · ")}
          {person.note && " · "}
          <Note who={person} />
        </small>
      </span>
    </>
  );
}
