import type { ComponentChildren } from "preact";
import type { Person, Presence } from "./api";
import type { Chat } from "./chat";
import { Cautions } from "./entrance";
import { Icon, IconButton } from "./icon";
import { Avatar, Legend, Name, Note } from "./who";
import { count } from "./words";

export function Badge({ unread }: { unread: number }) {
  if (unread === 0) {
    return null;
  }
  return (
    <span class="badge">
      {count(unread)}
      <span class="unseen"> unread</span>
    </span>
  );
}

type Props = { chat: Chat; presence: Presence; onOpen(): void; onRename(): void };

export function Sidebar({ chat, presence, onOpen, onRename }: Props) {
  const hasUnread = (person: Person) => Number(chat.unread(person.conversation) > 0);
  const people = chat.people.sort((a, b) => hasUnread(b) - hasUnread(a));
  const rooms = [...presence.rooms].sort((a, b) => a.name.localeCompare(b.name));
  const entry = (conversation: string, content: ComponentChildren) => (
    <li key={conversation}>
      <button
        type="button"
        class="entry"
        aria-current={conversation === chat.timeline?.conversation}
        onClick={() => {
          chat.open(conversation);
          onOpen();
        }}
      >
        {content}
        {chat.outbox.items.some((item) => item.failure && item.conversation === conversation) && (
          <span class="failure">not sent</span>
        )}
        <Badge unread={chat.unread(conversation)} />
      </button>
    </li>
  );
  return (
    <>
      <nav aria-label="Rooms and people">
        <h3>Rooms</h3>
        <ul>{rooms.map((room) => entry(room.conversation, <RoomLabel name={room.name} />))}</ul>
        <h3>People</h3>
        <ul>{people.map((person) => entry(person.conversation, <PersonLabel person={person} all={people} />))}</ul>
      </nav>
      <footer>
        <Legend people={[presence.self, ...people]} />
        <Cautions host={presence.host} />
        <div class="self">
          <Avatar who={presence.self} here={chat.outage === undefined} />
          <span class="label">
            <Name who={presence.self} />
            <small>
              you · <Note who={presence.self} />
            </small>
          </span>
          <IconButton icon="pencil" label="Change your name" onClick={onRename} />
        </div>
      </footer>
    </>
  );
}

function RoomLabel({ name }: { name: string }) {
  return (
    <>
      <Icon name="room" />
      <span class="label">
        <bdi class="name">{name}</bdi>
      </span>
    </>
  );
}

function PersonLabel({ person, all }: { person: Person; all: Person[] }) {
  const hasNamesake = all.some((other) => other !== person && other.name === person.name);
  const details = [person.here ? "here" : "away", hasNamesake && person.id.slice(0, 6), person.isHost && "your host"];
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
