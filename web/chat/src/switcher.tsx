// Switching conversations with the keyboard.
import { useEffect, useState } from "preact/hooks";
import type { Presence } from "./api";
import type { Chat } from "./chat";
import { Dialog } from "./dialog";
import { listingsOf, unreadFirst } from "./labels";
import { Badge } from "./sidebar";
import { matchesName } from "./words";

const maxListed = 8;
const separators = /[\s,#@]+/g;

// On a Mac, Ctrl+K deletes to the end of the line.
const isApple = /Mac|iPhone|iPad/.test(navigator.userAgent);

export const shortcut = isApple ? "⌘K" : "Ctrl+K";

/** useShortcut calls onPress for the switcher's shortcut, unless a dialog is open. */
export function useShortcut(onPress: () => void) {
  useEffect(() => {
    const handle = (event: KeyboardEvent) => {
      const hasModifier = (isApple ? event.metaKey : event.ctrlKey) && !event.altKey && !event.shiftKey;
      // Layouts without Latin letters use the position of the key.
      const isK = /^[a-z]$/i.test(event.key) ? event.key.toLowerCase() === "k" : event.code === "KeyK";
      if (hasModifier && isK && !document.querySelector("dialog[open]")) {
        event.preventDefault();
        onPress();
      }
    };
    addEventListener("keydown", handle);
    return () => removeEventListener("keydown", handle);
  }, [onPress]);
}

export function Switcher({ chat, presence, onClose }: { chat: Chat; presence: Presence; onClose(): void }) {
  // The list is fixed while the dialog is open, so that a new message cannot change what Enter opens.
  const [all] = useState(() => {
    const { rooms, people, personal } = listingsOf(chat, presence);
    return unreadFirst(chat, [...rooms, ...people, ...personal]);
  });
  const [typed, setTyped] = useState("");
  const [index, setIndex] = useState(0);
  const words = typed.split(separators);
  const shown = all
    .filter(({ name }) => words.every((word) => matchesName(name.replace(separators, " "), word)))
    .slice(0, maxListed);
  const active = shown[index];
  const open = (conversation: string) => {
    chat.open(conversation);
    onClose();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (!active || event.isComposing || !["Enter", "ArrowDown", "ArrowUp"].includes(event.key)) {
      return;
    }
    event.preventDefault();
    if (event.key === "Enter") {
      open(active.conversation);
    } else {
      setIndex((index + (event.key === "ArrowDown" ? 1 : shown.length - 1)) % shown.length);
    }
  };
  return (
    <Dialog title="Go to a conversation" onClose={onClose}>
      <input
        class="field"
        type="text"
        dir="auto"
        role="combobox"
        aria-label="Room or person"
        aria-expanded={active !== undefined}
        aria-controls="conversations"
        aria-activedescendant={active && `conversation-${index}`}
        placeholder="Room or person"
        value={typed}
        onKeyDown={onKeyDown}
        onInput={(event) => {
          setTyped(event.currentTarget.value);
          setIndex(0);
        }}
      />
      {!active && <p class="hint">No conversation has that name.</p>}
      <div id="conversations" class="scrolling" role="listbox" aria-label="Conversations" hidden={!active}>
        {shown.map(({ conversation, label }, i) => (
          <button
            key={conversation}
            id={`conversation-${i}`}
            type="button"
            class="entry"
            role="option"
            aria-selected={i === index}
            onClick={() => open(conversation)}
          >
            {label}
            <Badge unread={chat.unread(conversation)} />
          </button>
        ))}
      </div>
    </Dialog>
  );
}
