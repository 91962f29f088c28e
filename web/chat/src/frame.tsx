import { useCallback, useState } from "preact/hooks";
import { Queues } from "./absence";
import { isParty, isWhisper, type Presence } from "./api";
import { Bell, NotificationOffer } from "./bell";
import type { Chat } from "./chat";
import { Composer } from "./composer";
import { Devices } from "./devices";
import { Dialog } from "./dialog";
import { Earlier, NotesBehind } from "./earlier";
import { Encryption, hasNewPassphrase, MoveHint, NewPassphrase, Unencrypted } from "./encryption";
import { NameForm } from "./entrance";
import { Guests } from "./guests";
import { useDrop, useMedia, useSwipe } from "./hooks";
import { Brand, Icon, IconButton } from "./icon";
import { Names, notesTitle } from "./labels";
import { MessageList } from "./list";
import { Notices, Quit } from "./owner";
import { Members, NewParty } from "./party";
import { Rooms } from "./rooms";
import { UnsentRow } from "./rows";
import { Search } from "./search";
import { Settings } from "./settings";
import { Badge, Sidebar } from "./sidebar";
import { Switcher, shortcut, useShortcut } from "./switcher";
import { Name, Note } from "./who";

type Props = { chat: Chat; presence: Presence };

const dialogs = {
  devices: Devices,
  earlier: Earlier,
  encryption: Encryption,
  guests: Guests,
  members: Members,
  party: NewParty,
  passphrase: NewPassphrase,
  quit: Quit,
  rename: Rename,
  rooms: Rooms,
  search: Search,
  settings: Settings,
  switcher: Switcher,
};

/** Frame lays out the chat. On a narrow screen, rooms and people are in a drawer. */
export function Frame({ chat, presence }: Props) {
  const isWide = useMedia("(min-width: 760px)");
  const [dialog, setDialog] = useState<"menu" | keyof typeof dialogs | undefined>(() =>
    hasNewPassphrase(presence) ? "encryption" : undefined,
  );
  useShortcut(useCallback(() => setDialog("switcher"), []));
  const isDropping = useDrop(useCallback((files) => chat.attach(files), [chat]));
  const swipe = useSwipe(() => !isWide && setDialog("menu"));
  const close = () => setDialog(undefined);
  const openEncryption = () => setDialog("encryption");
  const notices = presence.owner?.notices ?? [];
  const Shown = dialog && dialog !== "menu" && dialogs[dialog];
  const { timeline } = chat;
  const elsewhere = chat.unreadIn() - chat.unread(timeline?.conversation ?? "");
  const sidebar = <Sidebar chat={chat} presence={presence} onOpen={close} onTool={setDialog} />;
  const isPrivate = timeline !== undefined && isWhisper(timeline.conversation);
  const crossesPlainMesh = !presence.encrypted && timeline?.conversation !== presence.self.conversation;
  const isExposed = crossesPlainMesh || !isSecureContext;
  return (
    <div class="frame">
      {isWide && (
        <aside>
          <div class="top">
            <Brand />
            <button type="button" class="hint" onClick={() => setDialog("switcher")}>
              Go to <kbd>{shortcut}</kbd>
            </button>
          </div>
          {sidebar}
        </aside>
      )}
      <main class={isPrivate ? "whispers" : undefined} {...swipe}>
        <header>
          {!isWide && (
            <button type="button" class="round" onClick={() => setDialog("menu")}>
              <Icon name="menu" />
              <span class="unseen">Rooms and people</span>
              <Badge unread={elsewhere} />
            </button>
          )}
          <Title chat={chat} presence={presence} />
          {timeline && isParty(timeline.conversation) && (
            <IconButton icon="people" label="Members" onClick={() => setDialog("members")} />
          )}
          {presence.owner && presence.encrypted && (
            <IconButton icon="locked" label="Encryption" onClick={openEncryption} />
          )}
          <Bell notifier={chat.notifier} />
          <IconButton icon="search" label="Search" onClick={() => setDialog("search")} />
        </header>
        <p class="outage" role="status">
          {statusOf(chat)}
        </p>
        {presence.warning && (
          <p class="outage" role="alert">
            {presence.warning}
          </p>
        )}
        {isExposed && <Unencrypted onEncrypt={presence.owner && openEncryption} />}
        {presence.owner && <Notices chat={chat} notices={notices} />}
        <MoveHint chat={chat} presence={presence} onEncryption={() => setDialog("passphrase")} />
        <NotesBehind chat={chat} presence={presence} />
        {notices.length === 0 && !presence.owner?.moveHint && <NotificationOffer notifier={chat.notifier} />}
        {timeline && <MessageList chat={chat} presence={presence} timeline={timeline} onEncryption={openEncryption} />}
        {isPrivate && (
          <Queues key={`queues ${timeline.conversation}`} chat={chat} conversation={timeline.conversation} />
        )}
        {chat.isReadOnly && <p class="hint read-only">You can read this earlier conversation, but not reply to it.</p>}
        {timeline && !chat.isReadOnly && (
          <Composer key={timeline.conversation} chat={chat} presence={presence} conversation={timeline.conversation} />
        )}
        {!timeline && <NoRoom chat={chat} />}
        {timeline && !chat.isReadOnly && isDropping && <p class="drop">Drop to attach</p>}
      </main>
      {dialog === "menu" && !isWide && (
        <Dialog key="menu" kind="drawer" title="zyre chat" onClose={close}>
          {sidebar}
        </Dialog>
      )}
      {Shown && <Shown chat={chat} presence={presence} onClose={close} />}
    </div>
  );
}

function Rename({ chat, presence, onClose }: Props & { onClose(): void }) {
  const rename = async (text: string) => {
    await chat.connection.ask({ do: "rename", text });
    onClose();
  };
  return (
    <Dialog title="Change your name" onClose={onClose}>
      <NameForm action="Save" initial={presence.self.name} submit={rename} />
    </Dialog>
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
  const members = chat.contacts.membersOf(conversation ?? "");
  const [person] = members;
  if (chat.isReadOnly) {
    return (
      <div class="title">
        <h1>
          <bdi>{chat.timeline?.earlierTitle}</bdi>
        </h1>
        <p>Earlier history</p>
      </div>
    );
  }
  if (conversation === presence.self.conversation) {
    return (
      <div class="title">
        <h1>{notesTitle}</h1>
        <p>Shown only on your devices</p>
      </div>
    );
  }
  if (conversation && isParty(conversation)) {
    return (
      <div class="title">
        <h1>{person ? <Names people={members} /> : "Private conversation"}</h1>
        {person && <p>Private · {members.length + 1} people</p>}
      </div>
    );
  }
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
  const fallbackTitle = conversation ? "Somebody who has left" : "zyre chat";
  return (
    <div class="title">
      <h1>{person ? <Name who={person} /> : fallbackTitle}</h1>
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
