import type { ComponentChildren } from "preact";
import type { Person, Presence } from "./api";
import type { Chat } from "./chat";
import { Cautions } from "./entrance";
import { Icon, IconButton, type IconName } from "./icon";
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

/** A Tool is a dialog that the sidebar opens. */
export type Tool = "rename" | "devices" | "guests" | "rooms" | "quit";

type Props = { chat: Chat; presence: Presence; onOpen(): void; onTool(tool: Tool): void };

export function Sidebar({ chat, presence, onOpen, onTool }: Props) {
  const { role, self } = presence;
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
  const tool = (name: Tool, icon: IconName, label: string) => (
    <button type="button" class="entry" onClick={() => onTool(name)}>
      <Icon name={icon} />
      {label}
    </button>
  );
  return (
    <>
      <nav aria-label="Rooms and people">
        <h3>Rooms</h3>
        <ul>{rooms.map((room) => entry(room.conversation, <RoomLabel name={room.name} />))}</ul>
        {role === "owner" && (
          <button type="button" class="entry more" onClick={() => onTool("rooms")}>
            <Icon name="plus" />
            <span class="label">Join or leave rooms</span>
          </button>
        )}
        <h3>People</h3>
        {people.length === 0 && <p class="entry hint">Nobody else is here yet.</p>}
        <ul>{people.map((person) => entry(person.conversation, <PersonLabel person={person} />))}</ul>
      </nav>
      <footer>
        <Legend people={[presence.self, ...people]} />
        {role !== "owner" && <Cautions host={role === "guest" ? presence.host : undefined} />}
        <div class="self">
          <Avatar who={presence.self} here={chat.outage === undefined} />
          <span class="label">
            <Name who={presence.self} />
            <small>
              you{self.note && " · "}
              <Note who={presence.self} />
            </small>
          </span>
          {role !== "device" && !self.proved && (
            <IconButton icon="pencil" label="Change your name" onClick={() => onTool("rename")} />
          )}
        </div>
        {role !== "device" && (
          <div class="tools">
            {role === "owner" && tool("guests", "guests", "Guests")}
            {tool("devices", "phone", "Devices")}
            {role === "owner" && tool("quit", "power", "Quit")}
          </div>
        )}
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

function PersonLabel({ person }: { person: Person }) {
  const details = [person.here ? "here" : "away", person.isHost && "your host"];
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
