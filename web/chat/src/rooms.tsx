import { useEffect, useState } from "preact/hooks";
import type { Presence, Room } from "./api";
import type { Chat } from "./chat";
import { Dialog } from "./dialog";
import { Icon } from "./icon";
import { useRequests } from "./manage";

type Props = { chat: Chat; presence: Presence; onClose(): void };

/** exactName returns the name of a room without the escapes that its display name may have. */
const exactName = (room: Room) => room.conversation.slice(1);

/** Rooms lets the host create, join and leave rooms. */
export function Rooms({ chat, presence, onClose }: Props) {
  const { ask, failure } = useRequests(chat);
  const [name, setName] = useState("");
  const [others, setOthers] = useState<Room[]>([]);
  const hasGuests = presence.owner?.guestLink !== undefined || presence.people.some((person) => person.isGuest);
  useEffect(() => {
    ask({ do: "otherRooms" }).then((reply) => setOthers(reply?.rooms ?? []));
  }, [presence.rooms.length]);
  const join = async (text: string) => {
    const room = (await ask({ do: "join", text }))?.rooms?.[0];
    if (room) {
      chat.open(room.conversation);
      onClose();
    }
  };
  const onSubmit = (event: Event) => {
    event.preventDefault();
    join(name);
  };
  const row = (room: Room, action: string, onClick: () => void) => (
    <li key={room.conversation}>
      <Icon name="room" />
      <span class="label">
        <bdi class="name">{room.name}</bdi>
      </span>
      <button type="button" class="button" aria-label={`${action} ${room.name}`} onClick={onClick}>
        {action}
      </button>
    </li>
  );
  return (
    <Dialog title="Rooms" onClose={onClose}>
      <div class="manage">
        <form class="address" onSubmit={onSubmit}>
          <input
            class="field"
            type="text"
            dir="auto"
            aria-label="Room name"
            placeholder="Room name"
            value={name}
            onInput={(event) => setName(event.currentTarget.value)}
          />
          <button type="submit" class="button solid">
            Join
          </button>
        </form>
        <p class="hint">
          A new name creates the room.
          {hasGuests && <strong> Your guests can read every room that you join, including its history.</strong>}
        </p>
        {failure}
        {others.length > 0 && <h3>Other people’s rooms</h3>}
        <ul class="items">{others.map((room) => row(room, "Join", () => join(exactName(room))))}</ul>
        {presence.rooms.length > 0 && <h3>Your rooms</h3>}
        <ul class="items">
          {presence.rooms.map((room) => row(room, "Leave", () => ask({ do: "leave", text: exactName(room) })))}
        </ul>
      </div>
    </Dialog>
  );
}
