import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { isWhisper, type Presence, type Who } from "./api";
import type { Chat } from "./chat";
import { Chosen } from "./chosen";
import { type Candidate, useCompletion } from "./completion";
import { useMedia } from "./hooks";
import { Icon } from "./icon";
import { nameOf } from "./labels";
import { FilePicker, LocationNotice } from "./picker";
import { readSelection, selectionOf } from "./picking";
import { objectionTo } from "./summary";
import { isWhisperCommand } from "./words";

const bytesOf = (text: string) => new TextEncoder().encode(text).length;

/** imeKeyCode is the code of a key that an input method has handled. */
const imeKeyCode = 229;

/** isComposing also checks the code, because Safari ends the composition before it reports the final Enter. */
const isComposing = (event: KeyboardEvent) => event.isComposing || event.keyCode === imeKeyCode;

/** isSendKey reports whether a key press sends the message. Touch keyboards have no Shift+Enter for a line break. */
function isSendKey(event: KeyboardEvent, isTouch: boolean): boolean {
  if (event.key !== "Enter" || event.shiftKey) {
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
  const [longPaste, setLongPaste] = useState("");
  const selection = chat.tray.get(conversation);
  const objection = selection && objectionTo(selection, presence.maxFile);
  const isTooLong = bytesOf(text) > presence.maxText;
  const isCommand = isWhisperCommand(text);
  const hasText = text.trim() !== "";
  const hasContent = hasText || selection !== undefined;
  const canSend = hasContent && !isTooLong && !isCommand && !objection;
  const send = (event: Event) => {
    event.preventDefault();
    if (!canSend) {
      return;
    }
    if (hasText) {
      chat.say(text.trimEnd());
    }
    setText("");
    // Drawing is throttled, so the files on the screen may have been sent or removed already.
    if (selection && selection === chat.tray.get(conversation)) {
      chat.tray.clear(conversation);
      chat.sendFiles(selection.files);
    }
  };
  const onPaste = (event: ClipboardEvent) => {
    const pastedText = event.clipboardData?.getData("text/plain") ?? "";
    if (bytesOf(pastedText) > presence.maxText) {
      event.preventDefault(); // a text area takes long to lay out megabytes
      setLongPaste(pastedText);
    } else if (pastedText === "" && event.clipboardData?.types.includes("Files")) {
      // The text wins, because a spreadsheet copies its cells also as a picture.
      readSelection(event.clipboardData).then((pasted) => chat.tray.add(conversation, pasted));
    }
  };
  return (
    <div class="composer">
      {isCommand && <NoCommands />}
      {isTooLong && <TooLong {...props} text={text} onDone={() => setText("")} />}
      {longPaste !== "" && <TooLong {...props} text={longPaste} onDone={() => setLongPaste("")} />}
      <LocationNotice chat={chat} />
      {selection && <Chosen chat={chat} conversation={conversation} selection={selection} objection={objection} />}
      <form onSubmit={send}>
        <FilePicker chat={chat} />
        <TextArea {...props} text={text} onText={setText} onSend={send} onPaste={onPaste} />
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
    </div>
  );
}

/** candidatesOf returns who can be mentioned. The rooms of people who are offline are unknown, so they are included. */
function candidatesOf({ chat, presence, conversation }: Props): Candidate[] {
  const candidate = (who: Who) => ({ name: nameOf(who), who });
  if (isWhisper(conversation)) {
    return chat.contacts.membersOf(conversation).map(candidate);
  }
  const people = presence.people.filter(({ here, rooms }) => !here || rooms?.includes(conversation));
  return [...people.map(candidate), { name: "all" }];
}

type TextAreaProps = Props & {
  text: string;
  onText(text: string): void;
  onSend(event: Event): void;
  onPaste(event: ClipboardEvent): void;
};

function TextArea(props: TextAreaProps) {
  const { chat, conversation, text, onText, onSend, onPaste } = props;
  const area = useRef<HTMLTextAreaElement>(null);
  const [caret, setCaret] = useState(0);
  const isTouch = useMedia("(pointer: coarse)");
  const readCaret = () => setCaret(area.current?.selectionStart ?? 0);
  const onInput = () => {
    onText(area.current?.value ?? "");
    readCaret();
  };
  const completion = useCompletion(text.slice(0, caret), candidatesOf(props), (mention, start, end) => {
    area.current?.setRangeText(mention, start, end, "end");
    onInput();
  });
  useLayoutEffect(() => {
    if (matchMedia("(pointer: fine)").matches) {
      area.current?.focus(); // on a phone, this would open the keyboard
    }
  }, [chat.tray.get(conversation)]);
  useLayoutEffect(() => fitHeight(area.current, text), [text]);
  const onKeyDown = (event: KeyboardEvent) => {
    if (isComposing(event)) {
      return;
    }
    if (completion.handleKey(event)) {
      event.preventDefault();
    } else if (isSendKey(event, isTouch)) {
      event.preventDefault();
      // A key that is still held from the file dialog must not confirm the files.
      if (!event.repeat) {
        onSend(event);
      }
    }
  };
  return (
    <>
      {completion.list}
      <textarea
        ref={area}
        rows={1}
        dir="auto"
        enterkeyhint={isTouch ? "enter" : "send"}
        aria-label="Message"
        aria-autocomplete="list"
        {...completion.attributes}
        placeholder={placeholderOf(props)}
        value={text}
        onInput={onInput}
        onKeyDown={onKeyDown}
        onKeyUp={readCaret}
        onClick={readCaret}
        onBlur={() => setCaret(0)}
        onPaste={onPaste}
      />
    </>
  );
}

function placeholderOf({ presence, conversation }: Props): string {
  if (conversation === presence.self.conversation) {
    return "Write a note";
  }
  return isWhisper(conversation) ? "Whisper a message" : "Write a message";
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
    chat.sendFiles(selectionOf([new File([text], "message.txt")]).files);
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
