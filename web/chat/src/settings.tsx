import { useEffect, useRef, useState } from "preact/hooks";
import type { Level, Person, Presence } from "./api";
import type { Chat } from "./chat";
import { Dialog } from "./dialog";
import { Icon } from "./icon";
import { PersonLabel } from "./labels";
import { useRequests } from "./manage";
import { daysAgo } from "./time";

type Props = { chat: Chat; presence: Presence };

const levels: Record<Level, string> = { all: "All messages", mentions: "Mentions", nothing: "Nothing" };

export function Settings({ onClose, ...props }: Props & { onClose(): void }) {
  return (
    <Dialog title="Settings" onClose={onClose}>
      <div class="manage">
        {props.presence.owner && <Autostart {...props} />}
        {props.presence.owner && props.presence.days > 0 && <Keep {...props} />}
        <Levels {...props} />
        <Absent {...props} />
      </div>
    </Dialog>
  );
}

function Autostart({ chat, presence }: Props) {
  const { ask, failure } = useRequests(chat);
  const isOn = presence.owner?.autostart ?? false;
  return (
    <>
      <label class="option">
        <input type="checkbox" checked={isOn} onChange={() => ask({ do: "autostart", text: isOn ? "off" : "on" })} />
        <span>
          Start the chat when I log in
          <small>It runs without a window, and notifies you of new messages.</small>
        </span>
      </label>
      {failure}
    </>
  );
}

/** keepTimes are the choices of the window. The chat describes its setting in the same words, and accepts them. */
const keepTimes = ["1 day", "7 days", "30 days", "90 days", "365 days", "forever"];

/** A Choice counts the messages that it deletes. lostEarlier is set if an earlier history keeps them longer. */
type Choice = { time: string; lost?: number; lostEarlier?: number; includesEarlier?: boolean };

/** Keep chooses how long messages are stored. A choice needs a second step, because arrow keys pass through the others. */
function Keep({ chat, presence }: Props) {
  const { ask, failure } = useRequests(chat);
  const [choice, setChoice] = useState<Choice>();
  const select = useRef<HTMLSelectElement>(null);
  const times = keepTimes.includes(presence.keep) ? keepTimes : [presence.keep, ...keepTimes];
  const choose = async (time: string) => {
    if (time === presence.keep) {
      setChoice(undefined);
      return;
    }
    setChoice({ time });
    const reply = await ask({ do: "countExpiring", text: time });
    setChoice((latest) =>
      latest?.time === time ? reply && { time, lost: reply.count ?? 0, lostEarlier: reply.earlierCount } : latest,
    );
  };
  const finish = () => {
    setChoice(undefined);
    select.current?.focus();
  };
  const apply = async ({ time, includesEarlier }: Choice) => {
    await ask({ do: "keep", text: time, confirmed: includesEarlier });
    finish();
  };
  return (
    <>
      <h3>History</h3>
      <ul class="items">
        <li>
          <label class="label" for="keep">
            Keep messages
          </label>
          <select
            id="keep"
            class="button"
            ref={select}
            value={choice?.time ?? presence.keep}
            onChange={(event) => choose(event.currentTarget.value)}
          >
            {times.map((time) => (
              <option key={time} value={time}>
                {time === "forever" ? "Forever" : `For ${time}`}
              </option>
            ))}
          </select>
        </li>
      </ul>
      {choice?.lost !== undefined && (
        <KeepQuestion choice={choice} onChange={setChoice} onCancel={finish} onConfirm={() => apply(choice)} />
      )}
      {failure}
      <p class="hint">
        This applies only to this computer. Notes to self never expire. People who join later get at most the last{" "}
        {presence.days} days.
      </p>
    </>
  );
}

type QuestionProps = { choice: Choice; onChange(choice: Choice): void; onCancel(): void; onConfirm(): void };

function KeepQuestion({ choice, onChange, onCancel, onConfirm }: QuestionProps) {
  const question = useRef<HTMLDivElement>(null);
  const { lost = 0, lostEarlier, includesEarlier = false } = choice;
  const total = lost + (includesEarlier ? (lostEarlier ?? 0) : 0);
  useEffect(() => {
    question.current?.scrollIntoView({ block: "nearest" });
  }, [choice]);
  return (
    <>
      {lostEarlier !== undefined && (
        <label class="option">
          <input
            type="checkbox"
            checked={includesEarlier}
            onChange={() => onChange({ ...choice, includesEarlier: !includesEarlier })}
          />
          <span>Also shorten the earlier history</span>
        </label>
      )}
      <p role="alert">{describeLoss(total)}</p>
      <div class="choices" ref={question}>
        <button type="button" class="button" onClick={onCancel}>
          Cancel
        </button>
        <button type="button" class={total > 0 ? "button solid danger" : "button solid"} onClick={onConfirm}>
          {total > 0 ? "Delete" : "Save"}
        </button>
      </div>
    </>
  );
}

function describeLoss(count: number): string {
  if (count === 0) {
    return "This deletes no messages now.";
  }
  return `This permanently deletes ${count.toLocaleString("en")} older ${count === 1 ? "message" : "messages"} from this computer, with any attachments.`;
}

function Levels({ chat, presence }: Props) {
  const { ask, failure } = useRequests(chat);
  const change = (conversation: string, level: Level) =>
    presence.owner ? ask({ do: "notify", conversation, text: level }) : chat.notifier.setLevel(conversation, level);
  return (
    <>
      <h3>{presence.owner ? "Notifications" : "Notifications in this browser"}</h3>
      <ul class="items">
        {presence.rooms.map(({ conversation, name }) => (
          <li key={conversation}>
            <Icon name="room" />
            <span class="label">
              <bdi class="name">{name}</bdi>
            </span>
            <select
              class="button"
              aria-label={`Notifications for ${name}`}
              value={chat.levelOf(conversation)}
              onChange={(event) => change(conversation, event.currentTarget.value as Level)}
            >
              {Object.entries(levels).map(([level, label]) => (
                <option key={level} value={level}>
                  {label}
                </option>
              ))}
            </select>
          </li>
        ))}
      </ul>
      {failure}
      <p class="hint">Mentions include @all. Whispers always notify you.</p>
    </>
  );
}

/** Absent lists who can be removed, longest gone first. Only the host can remove people whom the chat still knows. */
function Absent({ chat, presence }: Props) {
  const { ask, failure } = useRequests(chat);
  const isKnown = ({ conversation }: Person) => presence.people.some((other) => other.conversation === conversation);
  const canRemove = (person: Person) => (isKnown(person) ? presence.owner && person.removable : true);
  const people = chat.contacts.people.filter(canRemove).sort((a, b) => (a.seen ?? 0) - (b.seen ?? 0));
  const remove = async (person: Person) => {
    if (!isKnown(person) || (await ask({ do: "forget", conversation: person.conversation }))) {
      chat.contacts.remove(person);
      chat.onChange();
    }
  };
  if (people.length === 0) {
    return null;
  }
  return (
    <>
      <h3>People who are away</h3>
      <ul class="items">
        {people.map((person) => (
          <li key={person.conversation}>
            <PersonLabel person={person} status={person.seen ? `seen ${daysAgo(person.seen)}` : "has left"} />
            <button type="button" class="button" aria-label={`Remove ${person.name}`} onClick={() => remove(person)}>
              Remove
            </button>
          </li>
        ))}
      </ul>
      {failure}
      <p class="hint">
        Their messages stay, and they are listed again if they come back.
        {people.some((person) => person.isGuest) && " A guest then needs your link again."}
      </p>
    </>
  );
}
