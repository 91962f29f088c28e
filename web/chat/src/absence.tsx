// What the page says about people who are not here: an empty room, and the messages that wait for somebody.
import { useState } from "preact/hooks";
import { isWhisper, type Obstacle, type Presence } from "./api";
import type { Chat } from "./chat";
import { Dialog } from "./dialog";
import { useRequests } from "./manage";
import { counted } from "./summary";
import { Name } from "./who";

/** withWholeFlags keeps a line from breaking at the hyphens of a command-line flag. */
export const withWholeFlags = (text: string) =>
  text.split(/(--[a-z-]{1,24}=?)/).map((part, i) => (i % 2 === 0 ? part : <code key={i}>{part}</code>));

/** obstaclesIn returns those that a conversation shows. */
function obstaclesIn({ people, owner }: Presence, conversation: string): Obstacle[] {
  const hasOtherChat = people.some((p) => p.here && !p.isGuest && p.rooms?.includes(conversation));
  return hasOtherChat || isWhisper(conversation) ? [] : (owner?.obstacles ?? []);
}

/** EmptyRoom tells the host why no other chat is in a room. */
export function EmptyRoom({
  presence,
  room,
  onEncryption,
}: {
  presence: Presence;
  room: string;
  onEncryption(): void;
}) {
  const [showsDetails, setShowsDetails] = useState(false);
  const obstacles = obstaclesIn(presence, room);
  if (obstacles.length === 0) {
    return null;
  }
  return (
    <section class="obstacles" aria-label="Why nobody may be here">
      {obstacles.map(({ title, advice }) => (
        <div key={title}>
          <h2>{title}</h2>
          <p>{withWholeFlags(advice)}</p>
        </div>
      ))}
      <p class="remedies">
        {obstacles.some((obstacle) => obstacle.isAboutEncryption) && (
          <button type="button" onClick={onEncryption}>
            {encryptionAction(presence)}
          </button>
        )}
        <button type="button" onClick={() => setShowsDetails(true)}>
          Technical details
        </button>
      </p>
      {showsDetails && <Findings obstacles={obstacles} onClose={() => setShowsDetails(false)} />}
    </section>
  );
}

function encryptionAction({ owner, encrypted }: Presence): string {
  if (owner?.encryptionLock) {
    return "About encryption";
  }
  return encrypted ? "Show or change the passphrase" : "Enter the passphrase";
}

/** Findings shows text that strangers can influence, so it has no links or formatting. */
function Findings({ obstacles, onClose }: { obstacles: Obstacle[]; onClose(): void }) {
  return (
    <Dialog title="Technical details" onClose={onClose}>
      <p class="hint">These are findings of zyre doctor. The names in them are not verified.</p>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: A keyboard scrolls only what has the focus. */}
      <ul class="findings scrolling" tabIndex={0}>
        {obstacles
          .flatMap((obstacle) => obstacle.findings)
          .map(({ text, advice }) => (
            <li key={text}>
              <p>{text}</p>
              <p class="hint">{withWholeFlags(advice)}</p>
            </li>
          ))}
      </ul>
    </Dialog>
  );
}

/** Queues offers to cancel what is waiting for the offline members of a conversation. The user keeps their copy. */
export function Queues({ chat, conversation }: { chat: Chat; conversation: string }) {
  const { ask, failure } = useRequests(chat);
  const members = chat.contacts.membersOf(conversation).map((who) => who.conversation);
  const queues = chat.queues.filter(({ to }) => members.includes(to.conversation));
  return (
    <div class="queues">
      {queues.map(({ to, count }) => (
        <p key={to.conversation} class="queue">
          <span>
            {counted(count, "message")} waiting for <Name who={to} />
          </span>
          <button type="button" onClick={() => ask({ do: "cancel", conversation: to.conversation })}>
            {count === 1 ? "Cancel" : "Cancel all"}
          </button>
        </p>
      ))}
      {failure}
    </div>
  );
}
