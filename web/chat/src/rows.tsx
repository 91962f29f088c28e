import { useMemo } from "preact/hooks";
import type { Message, WhisperState } from "./api";
import { Attachment, FileLabel } from "./attachment";
import type { Chat } from "./chat";
import { mentionOf } from "./markup";
import type { Unsent } from "./outbox";
import { Text } from "./text";
import { clock, day, isSameDay } from "./time";
import type { Timeline } from "./timeline";
import { Author, Avatar } from "./who";
import { escaped, size } from "./words";

/** runTime is the longest pause between messages that share one name line, in milliseconds. */
const runTime = 5 * 60_000;

/** rightToLeft finds the scripts whose lines need a block of their own to be aligned. */
const rightToLeft = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc]/;

const states: Record<WhisperState, string> = {
  waiting: "waiting",
  held: "held until they are back",
  delivered: "delivered",
  sent: "sent",
  failed: "failed",
};

function continues(previous: Message, message: Message): boolean {
  const byline = ({ from, passedOn }: Message) => [from.conversation, from.name, from.doubtful && passedOn].join();
  return byline(previous) === byline(message) && message.time - previous.time < runTime;
}

/** Rows draws the messages of a timeline with day lines and the mark of the first unread. */
export function Rows({ timeline, name }: { timeline: Timeline; name: string }) {
  const mention = useMemo(() => mentionOf(name), [name]);
  const { messages, unreadAfter = Number.POSITIVE_INFINITY } = timeline;
  const firstUnread = messages.find((m) => !m.own && m.order > unreadAfter);
  const rows = messages.flatMap((message, i) => {
    const previous = messages[i - 1];
    const startsDay = !previous || !isSameDay(previous.time, message.time);
    const startsRun = startsDay || message === firstUnread || !continues(previous, message);
    return [
      startsDay && (
        <h2 key={`day ${message.id}`} class="divider">
          {day(message.time)}
        </h2>
      ),
      message === firstUnread && (
        <h2 key="unread" class="divider unread">
          New
        </h2>
      ),
      <Row
        key={message.id}
        message={message}
        mention={mention}
        startsRun={startsRun}
        isFound={message.id === timeline.found?.id}
      />,
    ];
  });
  return <>{rows.filter(Boolean)}</>;
}

type RowProps = { message: Message; mention: RegExp; startsRun: boolean; isFound: boolean };

function Row({ message, mention, startsRun, isFound }: RowProps) {
  // Preact skips an element that it has seen before, so a new message costs only its own row.
  return useMemo(() => {
    const { from, own, file, state } = message;
    const isMention = !own && mention.test(message.text);
    const classes = ["row", own && "own", startsRun && "first", isMention && "mention", isFound && "sought"];
    return (
      <article class={classes.filter(Boolean).join(" ")} data-id={message.id} data-order={message.order}>
        {startsRun && (own ? <p class="unseen">You</p> : <Author message={message} />)}
        {startsRun && !own && <Avatar who={from} />}
        <div class={file || rightToLeft.test(message.text) ? "bubble" : "bubble spoken"}>
          {file && <Attachment message={message} file={file} />}
          {message.text !== "" && <Text text={message.text} mention={isMention ? mention : undefined} />}
          <p class="meta">
            <time dateTime={new Date(message.time).toISOString()}>{clock(message.time)}</time>
            {state && <span class={state}> · {states[state]}</span>}
          </p>
        </div>
        {state === "failed" && <p class="failure">Not delivered: {message.reason}</p>}
      </article>
    );
  }, [message, mention, startsRun, isFound]);
}

export function UnsentRow({ chat, item }: { chat: Chat; item: Unsent }) {
  const { file, failure, sentBytes = 0 } = item;
  const isOffline = chat.outage !== undefined;
  const isSending = !failure && !isOffline;
  const whyGone = chat.whyGone(item.conversation);
  const isTooLarge = file !== undefined && file.size > (chat.presence?.maxFile ?? 0);
  return (
    <article class="row own unsent">
      <div class="bubble">
        {file ? (
          <div class="file">
            <FileLabel
              icon="file"
              name={escaped(file.name)}
              detail={sentBytes > 0 ? `${size(sentBytes)} of ${size(file.size)}` : size(file.size)}
            />
          </div>
        ) : (
          <Text text={escaped(item.text)} />
        )}
        {file && !failure && <progress aria-label="Sent" max={file.size || 1} value={sentBytes} />}
        <p class="meta">{failure ? "not sent" : isOffline ? "waiting for the connection" : "sending…"}</p>
      </div>
      {isSending && item.delay && sentBytes === 0 && <small>{item.delay}</small>}
      {failure && (
        <p class="failure" role="alert">
          {whyGone ?? failure}
        </p>
      )}
      {(failure || file) && (
        <p class="actions">
          {failure && !isTooLarge && !whyGone && (
            <button type="button" onClick={() => chat.outbox.tryAgain(item)}>
              Try again
            </button>
          )}
          <button type="button" onClick={() => chat.outbox.remove(item)}>
            {failure ? "Discard" : "Cancel"}
          </button>
        </p>
      )}
    </article>
  );
}
