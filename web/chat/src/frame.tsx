import { useCallback, useState } from "preact/hooks";
import { isWhisper, type Presence } from "./api";
import { Bell, NotificationOffer } from "./bell";
import type { Chat } from "./chat";
import { Composer } from "./composer";
import { Devices } from "./devices";
import { Dialog } from "./dialog";
import { NameForm } from "./entrance";
import { Guests } from "./guests";
import { useDrop, useMedia, useSwipe } from "./hooks";
import { Brand, Icon, IconButton } from "./icon";
import { MessageList } from "./list";
import { Notices, Quit } from "./owner";
import { Rooms } from "./rooms";
import { UnsentRow } from "./rows";
import { Search } from "./search";
import { Badge, Sidebar, type Tool } from "./sidebar";
import { Name, Note } from "./who";

type Props = { chat: Chat; presence: Presence };

/** Frame lays out the chat. On a narrow screen, rooms and people are in a drawer. */
export function Frame({ chat, presence }: Props) {
  const isWide = useMedia("(min-width: 760px)");
  const [dialog, setDialog] = useState<"menu" | "search" | Tool>();
  const isDropping = useDrop(useCallback((files) => chat.attach(files), [chat]));
  const swipe = useSwipe(() => !isWide && setDialog("menu"));
  const close = () => setDialog(undefined);
  const { timeline } = chat;
  const elsewhere = chat.allUnread - chat.unread(timeline?.conversation ?? "");
  const sidebar = <Sidebar chat={chat} presence={presence} onOpen={close} onTool={setDialog} />;
  const rename = async (text: string) => {
    await chat.connection.ask({ do: "rename", text });
    close();
  };
  return (
    <div class="frame">
      {isWide && (
        <aside>
          <Brand />
          {sidebar}
        </aside>
      )}
      <main class={timeline && isWhisper(timeline.conversation) ? "whispers" : undefined} {...swipe}>
        <header>
          {!isWide && (
            <button type="button" class="round" onClick={() => setDialog("menu")}>
              <Icon name="menu" />
              <span class="unseen">Rooms and people</span>
              <Badge unread={elsewhere} />
            </button>
          )}
          <Title chat={chat} presence={presence} />
          <Bell notifier={chat.notifier} />
          <IconButton icon="search" label="Search" onClick={() => setDialog("search")} />
        </header>
        <p class="outage" role="status">
          {statusOf(chat)}
        </p>
        {presence.owner && <Notices chat={chat} presence={presence} />}
        <NotificationOffer notifier={chat.notifier} />
        {timeline && <MessageList chat={chat} presence={presence} timeline={timeline} />}
        {timeline && (
          <Composer key={timeline.conversation} chat={chat} presence={presence} conversation={timeline.conversation} />
        )}
        {!timeline && <NoRoom chat={chat} />}
        {timeline && isDropping && <p class="drop">Drop to send</p>}
      </main>
      {dialog === "menu" && !isWide && (
        <Dialog key="menu" kind="drawer" title="zyre chat" onClose={close}>
          {sidebar}
        </Dialog>
      )}
      {dialog === "search" && <Search chat={chat} presence={presence} onClose={close} />}
      {dialog === "devices" && <Devices chat={chat} presence={presence} onClose={close} />}
      {dialog === "guests" && <Guests chat={chat} presence={presence} onClose={close} />}
      {dialog === "rooms" && <Rooms chat={chat} presence={presence} onClose={close} />}
      {dialog === "quit" && <Quit chat={chat} onClose={close} />}
      {dialog === "rename" && (
        <Dialog key="rename" title="Change your name" onClose={close}>
          <NameForm action="Save" initial={presence.self.name} submit={rename} />
        </Dialog>
      )}
    </div>
  );
}

function statusOf(chat: Chat): string | undefined {
  if (chat.outage !== undefined) {
    return chat.outage || "Offline, or the host’s chat is off. What you write is sent later.";
  }
  return chat.outbox.textDelay ?? (chat.leftRoom && chat.whyGone(chat.leftRoom));
}

function NoRoom({ chat }: { chat: Chat }) {
  return (
    <div class="list">
      <div class="column">
        <p class="beginning">
          {chat.role === "guest" ? "The host is" : "You are"} in no room. You can still whisper to people.
        </p>
        {chat.outbox.items.map((item) => (
          <UnsentRow key={item.key} chat={chat} item={item} />
        ))}
      </div>
    </div>
  );
}

function Title({ chat, presence }: Props) {
  const conversation = chat.timeline?.conversation;
  const room = presence.rooms.find((r) => r.conversation === conversation);
  const person = chat.people.find((p) => p.conversation === conversation);
  if (room) {
    const here = 1 + presence.people.filter((p) => p.here && p.rooms?.includes(room.conversation)).length;
    return (
      <div class="title">
        <h1>
          <Icon name="room" />
          <bdi>{room.name}</bdi>
        </h1>
        <p>{chat.outage === undefined ? `${here} here` : "connecting…"}</p>
      </div>
    );
  }
  return (
    <div class="title">
      <h1>{person ? <Name who={person} /> : conversation ? "Somebody who has left" : "zyre chat"}</h1>
      {person && (
        <p>
          Whisper · {person.here ? "here" : "away"}
          {person.note && " · "}
          <Note who={person} />
        </p>
      )}
    </div>
  );
}
