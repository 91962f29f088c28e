import type { Presence } from "./api";
import type { Chat } from "./chat";
import { Cautions } from "./entrance";
import { Icon, IconButton, type IconName } from "./icon";
import { type Listing, listingsOf, unreadFirst } from "./labels";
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
export type Tool = "rename" | "devices" | "guests" | "rooms" | "party" | "settings" | "earlier" | "quit";

type Props = { chat: Chat; presence: Presence; onOpen(): void; onTool(tool: Tool): void };

export function Sidebar({ chat, presence, onOpen, onTool }: Props) {
  const { role, self } = presence;
  const { rooms, personal, people } = listingsOf(chat, presence);
  const entry = ({ conversation, label }: Listing) => (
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
        {label}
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
        <ul>{rooms.map(entry)}</ul>
        {role === "owner" && (
          <button type="button" class="entry more" onClick={() => onTool("rooms")}>
            <Icon name="plus" />
            <span class="label">Join or leave rooms</span>
          </button>
        )}
        {presence.owner?.histories && (
          <button type="button" class="entry more" onClick={() => onTool("earlier")}>
            <Icon name="folder" />
            <span class="label">Earlier history</span>
            <Badge unread={chat.unreadIn("~")} />
          </button>
        )}
        <h3>Private</h3>
        <ul>{personal.map(entry)}</ul>
        {presence.people.length > 1 && (
          <button type="button" class="entry more" onClick={() => onTool("party")}>
            <Icon name="plus" />
            <span class="label">New private conversation</span>
          </button>
        )}
        <h3>People</h3>
        {people.length === 0 && <p class="entry hint">Nobody else is here yet.</p>}
        <ul>{unreadFirst(chat, people).map(entry)}</ul>
        {role !== "owner" && <Cautions host={role === "guest" ? presence.host : undefined} />}
      </nav>
      <footer>
        <Legend people={[presence.self, ...chat.contacts.people]} />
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
          <IconButton icon="settings" label="Settings" onClick={() => onTool("settings")} />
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
