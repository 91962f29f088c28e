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
