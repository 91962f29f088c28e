// Private conversations of several people.
import { useState } from "preact/hooks";
import type { Person, Presence } from "./api";
import type { Chat } from "./chat";
import { Dialog } from "./dialog";
import { nameOf, PersonLabel } from "./labels";
import { useRequests } from "./manage";
import { matchesName } from "./words";

/** maxUnfiltered is how many people are listed without a field for finding them. */
const maxUnfiltered = 7;

export function NewParty({ chat, presence, onClose }: { chat: Chat; presence: Presence; onClose(): void }) {
  const { ask, failure } = useRequests(chat);
  const [chosen, setChosen] = useState<string[]>([]);
  const [typed, setTyped] = useState("");
  // The list is fixed while the dialog is open, so that nobody moves under the user's finger.
  const [people] = useState(() => presence.people.filter((person) => !person.plain));
  const isChosen = (person: Person) => chosen.includes(person.conversation);
  const shown = people.filter((person) => isChosen(person) || matchesName(nameOf(person), typed.trim()));
  const toggle = ({ conversation }: Person) =>
    setChosen(chosen.includes(conversation) ? chosen.filter((c) => c !== conversation) : [...chosen, conversation]);
  const start = async () => {
    const party = (await ask({ do: "party", with: chosen }))?.party;
    if (party) {
      chat.contacts.start(party);
      chat.open(party.conversation);
      onClose();
    }
  };
  return (
    <Dialog title="New private conversation" onClose={onClose}>
      <p class="hint">Choose 2 to {presence.maxRecipients} people. Nobody can be added or removed later.</p>
      {people.length > maxUnfiltered && (
        <input
          class="field"
          type="search"
          aria-label="Find a person"
          placeholder="Find a person"
          onInput={(event) => setTyped(event.currentTarget.value)}
        />
      )}
      <div class="scrolling">
        {shown.map((person) => (
          <label key={person.conversation} class="entry option">
            <PersonLabel person={person} />
            <input
              type="checkbox"
              checked={isChosen(person)}
              disabled={!isChosen(person) && chosen.length >= presence.maxRecipients}
              onChange={() => toggle(person)}
            />
          </label>
        ))}
      </div>
      {failure}
      <button type="button" class="button solid" disabled={chosen.length < 2} onClick={start}>
        {chosen.length < 2 ? "Start" : `Start with ${chosen.length} people`}
      </button>
    </Dialog>
  );
}

/** Members lists everybody who receives a reply, because the title has room for only a few names. */
export function Members({ chat, onClose }: { chat: Chat; onClose(): void }) {
  const people = chat.contacts.membersOf(chat.timeline?.conversation ?? "");
  return (
    <Dialog title={`You and ${people.length} others`} onClose={onClose}>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: A keyboard scrolls only what has the focus. */}
      <ul class="items scrolling" tabIndex={0}>
        {people.map((person) => (
          <li key={person.conversation}>
            <PersonLabel person={person} />
          </li>
        ))}
      </ul>
    </Dialog>
  );
}
