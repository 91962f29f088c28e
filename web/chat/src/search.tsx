import { useEffect, useState } from "preact/hooks";
import { type Message, type Presence, reasonOf } from "./api";
import type { Chat } from "./chat";
import { Dialog } from "./dialog";
import { clock, day } from "./time";
import { Author } from "./who";
import { flattened } from "./words";

/** typingTime is the pause after which words are searched, in milliseconds. */
const typingTime = 250;

export function Search({ chat, presence, onClose }: { chat: Chat; presence: Presence; onClose(): void }) {
  const [words, setWords] = useState("");
  const [found, setFound] = useState<Message[]>([]);
  const [status, setStatus] = useState("");
  useEffect(() => {
    const search = async () => {
      const isEmpty = words.trim() === "";
      const { messages = [] } = isEmpty ? {} : await chat.connection.ask({ do: "search", text: words });
      setFound(messages.reverse());
      const outcome = messages.length > 0 ? "Newest first" : "No message has all these words.";
      setStatus(isEmpty ? "" : outcome);
    };
    const fail = (error: unknown) => {
      setFound([]);
      setStatus(reasonOf(error));
    };
    const timer = setTimeout(() => search().catch(fail), typingTime);
    return () => clearTimeout(timer);
  }, [chat, words, chat.purges]);
  const show = (message: Message) => {
    chat.open(message.conversation, message);
    onClose();
  };
  const place = (message: Message) => presence.rooms.find((room) => room.conversation === message.conversation)?.name;
  return (
    <Dialog title="Search" onClose={onClose}>
      <input
        class="field"
        type="search"
        dir="auto"
        aria-label="Words to search"
        placeholder="Words, names, files"
        maxLength={200}
        value={words}
        onInput={(event) => setWords(event.currentTarget.value)}
      />
      <p class="hint" role="status">
        {status}
      </p>
      <ul class="found">
        {found.map((message) => (
          <li key={message.id}>
            <button type="button" onClick={() => show(message)}>
              <Author message={message} />
              <span class="text" dir="auto">
                {flattened(message.file?.name ?? message.text)}
              </span>
              <small>
                {day(message.time)}, {clock(message.time)} ·{" "}
                <bdi>
                  {message.title ??
                    place(message) ??
                    (message.conversation === presence.self.conversation ? "note" : "whisper")}
                </bdi>
                {message.earlier && " · earlier history"}
              </small>
            </button>
          </li>
        ))}
      </ul>
    </Dialog>
  );
}
