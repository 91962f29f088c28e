import { Component } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { isParty, type Message, type Presence, Refusal, reasonOf } from "./api";
import type { Chat } from "./chat";
import { Dialog } from "./dialog";
import { nameOf } from "./labels";
import { counted } from "./summary";
import { clock, day } from "./time";
import { Author } from "./who";
import { flattened } from "./words";

// Times in milliseconds.
/** typingTime is the pause after which words are searched. */
const typingTime = 250;
/** retryTime is how long the page waits if it has searched too fast. */
const retryTime = 1000;

type Props = { chat: Chat; presence: Presence };

/** Results are the pages of a search that have arrived, newest first. */
type Results = { words: string; pages: Message[][]; hasOlder?: boolean; failure?: string };

/** useSearch returns the results for some words, and a function that adds the next page to them. */
function useSearch(chat: Chat, words: string): [Results | undefined, () => void] {
  const [results, setResults] = useState<Results>();
  const loadMore = useRef(() => {});
  useEffect(() => {
    let pages: Message[][] = [];
    let isCurrent = true;
    let isLoading = true;
    const load = async () => {
      const last = pages.at(-1)?.at(-1);
      const place = last && { time: last.time, order: last.order, message: last.id };
      let outcome: Partial<Results>;
      try {
        const { messages = [], hasOlder } = await chat.connection.ask({ do: "search", text: words, ...place });
        pages = [...pages, messages.reverse()];
        outcome = { hasOlder };
      } catch (error) {
        if (isCurrent && error instanceof Refusal && error.retry) {
          timer = setTimeout(load, retryTime);
          return;
        }
        outcome = { hasOlder: last !== undefined, failure: reasonOf(error) };
      }
      isLoading = false;
      if (isCurrent) {
        setResults({ words, pages, ...outcome });
      }
    };
    let timer = setTimeout(words.trim() === "" ? () => setResults(undefined) : load, typingTime);
    loadMore.current = () => {
      if (!isLoading) {
        isLoading = true;
        load();
      }
    };
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [chat, words, chat.purges]);
  return [results, () => loadMore.current()];
}

function statusOf({ pages, hasOlder, failure }: Results): string {
  const count = pages.reduce((sum, page) => sum + page.length, 0);
  if (failure || count === 0) {
    return failure ?? "No message has all these words.";
  }
  if (hasOlder) {
    return `The latest ${counted(count, "message")}. Scroll for more.`;
  }
  return counted(count, "message") + (count > 1 ? ", newest first" : "");
}

export function Search({ chat, presence, onClose }: Props & { onClose(): void }) {
  const [words, setWords] = useState("");
  const [results, loadMore] = useSearch(chat, words);
  const show = (message: Message) => {
    chat.open(message.conversation, message);
    onClose();
  };
  const loadNearEnd = ({ scrollTop, scrollHeight, clientHeight }: HTMLElement) => {
    if (results?.hasOlder && !results.failure && scrollHeight - scrollTop < 3 * clientHeight) {
      loadMore();
    }
  };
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
        {results && statusOf(results)}
      </p>
      <ul key={results?.words} class="found" onScroll={(event) => loadNearEnd(event.currentTarget)}>
        {results?.pages.map((page) => (
          <Hits key={page[0]?.id} chat={chat} presence={presence} messages={page} onShow={show} />
        ))}
        {results?.hasOlder && (
          <li>
            <button type="button" class="more" onClick={loadMore}>
              Show older messages
            </button>
          </li>
        )}
      </ul>
    </Dialog>
  );
}

/** Hits draws one page of results once, so that a long list does not slow down typing and scrolling. */
class Hits extends Component<Props & { messages: Message[]; onShow(message: Message): void }> {
  override shouldComponentUpdate({ messages }: { messages: Message[] }) {
    return messages !== this.props.messages;
  }

  override render() {
    return this.props.messages.map((message) => (
      <li key={message.id}>
        <button type="button" onClick={() => this.props.onShow(message)}>
          <Author message={message} />
          <span class="text" dir="auto">
            {flattened(message.file?.name ?? message.text)}
          </span>
          <small>
            {day(message.time)}, {clock(message.time)} · <bdi>{placeOf(this.props, message)}</bdi>
            {message.earlier && " · earlier history"}
          </small>
        </button>
      </li>
    ));
  }
}

function placeOf({ chat, presence }: Props, { conversation, title }: Message): string {
  const name = title ?? presence.rooms.find((room) => room.conversation === conversation)?.name;
  if (name !== undefined || conversation === presence.self.conversation) {
    return name ?? "note";
  }
  const kind = isParty(conversation) ? "private conversation" : "whisper";
  const others = chat.contacts.membersOf(conversation).map(nameOf);
  return others.length > 0 ? `${kind} with ${others.join(", ")}` : kind;
}
