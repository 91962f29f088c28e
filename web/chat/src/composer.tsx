import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { isWhisper, type Presence } from "./api";
import type { Chat } from "./chat";
import { useMedia } from "./hooks";
import { Icon } from "./icon";
import { FilePicker, HiddenNotice, LocationNotice, Pasted } from "./picker";
import { readSelection, type Selection, selectionOf } from "./picking";
import { isWhisperCommand } from "./words";

const bytesOf = (text: string) => new TextEncoder().encode(text).length;

/** imeKeyCode is the code of a key that an input method has handled. */
const imeKeyCode = 229;

/** isSendKey reports whether a key press sends the message. Touch keyboards have no Shift+Enter for a line break. */
function isSendKey(event: KeyboardEvent, isTouch: boolean): boolean {
  // Safari ends the composition before it reports the Enter that confirmed it.
  const isComposing = event.isComposing || event.keyCode === imeKeyCode;
  if (event.key !== "Enter" || isComposing || event.shiftKey) {
    return false;
  }
  return !isTouch || event.ctrlKey || event.metaKey;
}

/** useDraft is like useState for the text of a conversation. */
function useDraft({ chat, conversation }: Props) {
  const [text, setText] = useState(() => chat.draft(conversation));
  const change = (next: string) => {
    setText(next);
    chat.setDraft(conversation, next);
  };
  return [text, change] as const;
}

type Props = { chat: Chat; presence: Presence; conversation: string };

export function Composer(props: Props) {
  const { chat, presence, conversation } = props;
  const [text, setText] = useDraft(props);
  const [pasted, setPasted] = useState<Selection>();
  const [longPaste, setLongPaste] = useState("");
  const area = useRef<HTMLTextAreaElement>(null);
  const isTouch = useMedia("(pointer: coarse)");
  const isTooLong = bytesOf(text) > presence.maxText;
  const isCommand = isWhisperCommand(text);
  const canSend = text.trim() !== "" && !isTooLong && !isCommand;
  useLayoutEffect(() => {
    if (matchMedia("(pointer: fine)").matches) {
      area.current?.focus(); // on a phone, this would open the keyboard
    }
  }, []);
  useLayoutEffect(() => fitHeight(area.current, text), [text]);
  const send = (event: Event) => {
    event.preventDefault();
    if (canSend) {
      chat.say(text.trimEnd());
      setText("");
    }
  };
  const onPaste = (event: ClipboardEvent) => {
    const pastedText = event.clipboardData?.getData("text/plain") ?? "";
    if (bytesOf(pastedText) > presence.maxText) {
      event.preventDefault(); // a text area takes long to lay out megabytes
      setLongPaste(pastedText);
    } else if (pastedText === "" && event.clipboardData?.types.includes("Files")) {
      // The text wins, because a spreadsheet copies its cells also as a picture.
      readSelection(event.clipboardData).then(setPasted);
    }
  };
  return (
    <div class="composer">
      {isCommand && <NoCommands />}
      {isTooLong && <TooLong {...props} text={text} onDone={() => setText("")} />}
      {longPaste !== "" && <TooLong {...props} text={longPaste} onDone={() => setLongPaste("")} />}
      <LocationNotice chat={chat} />
      <HiddenNotice chat={chat} />
      <form onSubmit={send}>
        <FilePicker chat={chat} />
        <textarea
          ref={area}
          rows={1}
          dir="auto"
          enterkeyhint={isTouch ? "enter" : "send"}
          aria-label="Message"
          placeholder={isWhisper(conversation) ? "Whisper a message" : "Write a message"}
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
          onKeyDown={(event) => isSendKey(event, isTouch) && send(event)}
          onPaste={onPaste}
        />
        <button
          type="submit"
          class="round solid"
          aria-label="Send"
          disabled={!canSend}
          onMouseDown={(event) => event.preventDefault()} // keeps the focus, and with it a phone's keyboard
        >
          <Icon name="up" />
        </button>
      </form>
      {pasted && <Pasted chat={chat} selection={pasted} onClose={() => setPasted(undefined)} />}
    </div>
  );
}

function fitHeight(area: HTMLTextAreaElement | null, text: string) {
  if (area) {
    area.style.height = "";
    area.style.height = text === "" ? "" : `${area.scrollHeight + area.offsetHeight - area.clientHeight}px`;
  }
}

function NoCommands() {
  return (
    <div class="objection">
      <p role="alert">This is not sent: the page has no commands. To whisper, tap a person in the list of people.</p>
    </div>
  );
}

function TooLong({ chat, presence, text, onDone }: Props & { text: string; onDone(): void }) {
  const sendAsFile = () => {
    chat.attach(selectionOf([new File([text], "message.txt")]));
    onDone();
  };
  return (
    <div class="objection">
      <p role="alert">
        This text is too long: it has {bytesOf(text).toLocaleString("en")} bytes, and a message has up to{" "}
        {presence.maxText.toLocaleString("en")}.
      </p>
      {!isWhisperCommand(text) && (
        <button type="button" class="button" onClick={sendAsFile}>
          Send as a file
        </button>
      )}
      <button type="button" class="button" onClick={onDone}>
        Discard
      </button>
    </div>
  );
}
