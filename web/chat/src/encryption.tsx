// Encryption of the mesh: the warning that there is none, and the dialog in which the host sets a passphrase.
import { useEffect, useRef, useState } from "preact/hooks";
import { withWholeFlags } from "./absence";
import type { Frame, Passphrase, Presence } from "./api";
import type { Chat } from "./chat";
import { copyText } from "./clipboard";
import { Dialog } from "./dialog";
import { Icon, IconButton } from "./icon";
import { Question, useRequests } from "./manage";
import { clock } from "./time";

type Props = { chat: Chat; presence: Presence };

const dates = new Intl.DateTimeFormat("en", { dateStyle: "medium" });

/** Unencrypted warns everybody. Only the host's own window has onEncrypt. */
export function Unencrypted({ onEncrypt }: { onEncrypt?(): void }) {
  return (
    <p class="outage exposed">
      <Icon name="unlocked" /> Not encrypted: the network can read this.
      {onEncrypt && (
        <button type="button" onClick={onEncrypt}>
          Encrypt
        </button>
      )}
    </p>
  );
}

/** MoveHint tells the host that colleagues may have a new passphrase. */
export function MoveHint({ chat, presence, onEncryption }: Props & { onEncryption(): void }) {
  const { ask } = useRequests(chat);
  const text = presence.owner?.moveHint;
  if (!text) {
    return null;
  }
  return (
    <div class="notices" role="status">
      <p>
        <span>
          {text}{" "}
          <button type="button" onClick={onEncryption}>
            I have it
          </button>
        </span>
        <IconButton icon="close" label="Hide this hint for a week" onClick={() => ask({ do: "dismissMove" })} />
      </p>
    </div>
  );
}

/**
 * setCreator stores the ID of the chat in which this tab is creating a passphrase, or "", and returns the previous
 * value. It must not use the URL or the name of the tab, which another site can choose.
 */
function setCreator(id: string): string {
  const key = "passphrase-creator";
  try {
    const previous = sessionStorage.getItem(key) ?? "";
    sessionStorage.setItem(key, id);
    return previous;
  } catch {
    return ""; // the lock button still shows the passphrase
  }
}

const creator = setCreator("");

/**
 * hasNewPassphrase is true if this tab has just created the passphrase, which the user now has to pass on. Each
 * passphrase has its own ID, so the same ID means that the change has failed or was interrupted.
 */
export const hasNewPassphrase = ({ encrypted, self }: Presence) =>
  Boolean(encrypted) && creator !== "" && creator !== self.id;

export function Encryption({ onClose, ...props }: Props & { onClose(): void }) {
  return (
    <Dialog title={props.presence.encrypted ? "This chat is encrypted" : "Encrypt this chat"} onClose={onClose}>
      <div class="manage encryption">
        <Passphrases {...props} />
      </div>
    </Dialog>
  );
}

/** NewPassphrase is like Encryption for somebody who follows their colleagues. */
export function NewPassphrase({ onClose, ...props }: Props & { onClose(): void }) {
  const lock = props.presence.owner?.encryptionLock;
  return (
    <Dialog title="Enter the new passphrase" onClose={onClose}>
      <div class="manage encryption">{lock ? <p>{withWholeFlags(lock)}</p> : <Ways {...props} earlier={[]} />}</div>
    </Dialog>
  );
}

function Passphrases({ chat, presence }: Props) {
  const { ask, failure } = useRequests(chat);
  const [saved, setSaved] = useState<Frame>();
  useEffect(() => {
    ask({ do: "passphrases" }).then(setSaved);
  }, []);
  const lock = presence.owner?.encryptionLock;
  const ways = lock ? (
    <p>{withWholeFlags(lock)}</p>
  ) : (
    <Ways chat={chat} presence={presence} earlier={saved?.earlier ?? []} />
  );
  if (lock && !saved?.passphrase) {
    return ways;
  }
  if (!presence.encrypted) {
    return (
      <>
        <p>Only people who have the same passphrase can then join and read the chat.</p>
        {ways}
      </>
    );
  }
  return (
    <>
      <p>To let colleagues join, give them your passphrase. They enter it under Encrypt or the lock button.</p>
      {failure}
      {/* Otherwise closed, because the user may be sharing the screen. */}
      <details open={hasNewPassphrase(presence)}>
        <summary>Show the passphrase</summary>
        {saved?.passphrase && <Secret text={saved.passphrase} />}
        <p class="hint">
          Anyone who has it can read the rooms. Hand it over in person or in a private message of another app, never in
          an unencrypted chat.
        </p>
      </details>
      <details>
        <summary>Change the passphrase</summary>
        {ways}
      </details>
    </>
  );
}

function Secret({ text }: { text: string }) {
  const element = useRef<HTMLElement>(null);
  const [isCopied, setCopied] = useState(false);
  const copy = async () => element.current && setCopied(await copyText(element.current));
  return (
    <div class="address">
      <code class="passphrase" ref={element} translate={false}>
        {text}
      </code>
      <button type="button" class="button" aria-live="polite" onClick={copy}>
        {isCopied ? "Copied" : "Copy"}
      </button>
    </div>
  );
}

/** Ways offers to enter a passphrase, to create one, or to return to an earlier one. Each restarts the chat. */
function Ways({ chat, presence, earlier }: Props & { earlier: Passphrase[] }) {
  const entering = useRequests(chat);
  const choosing = useRequests(chat);
  const [text, setText] = useState("");
  const [warning, setWarning] = useState<{ about: string; text?: string }>();
  const [isAsking, setAsking] = useState(false);
  const hasLinks = Boolean(presence.owner?.guestLink || presence.devices) || presence.people.some((p) => p.isGuest);
  const shownWarning = warning?.about === text ? warning.text : undefined;
  const enter = async (event: Event) => {
    event.preventDefault();
    setCreator("");
    const reply = await entering.ask({ do: "enterPassphrase", text, confirmed: false });
    setWarning({ about: text, text: reply?.warning });
  };
  const create = () => {
    setCreator(presence.self.id);
    choosing.ask({ do: "createPassphrase" });
  };
  return (
    <div class="ways">
      <p class="hint">
        Your settings and notes come along, and you can still read your earlier messages. Colleagues who are offline
        will not get the messages that they have missed, including waiting whispers.
      </p>
      {hasLinks && (
        <p class="caution">
          Your guests and devices will be disconnected, and need a new link. The notes and whispers of guests do not
          come along, so let them save what they need first.
        </p>
      )}
      <form onSubmit={enter}>
        <label for="passphrase">Passphrase from a colleague</label>
        <div class="address">
          <input
            id="passphrase"
            class="field"
            type="text"
            autocomplete="off"
            autocapitalize="off"
            spellcheck={false}
            value={text}
            onInput={(event) => setText(event.currentTarget.value)}
          />
          <button type="submit" class="button solid">
            Join
          </button>
        </div>
        {entering.failure}
        {shownWarning && (
          <>
            <p class="caution" role="alert">
              {shownWarning}
            </p>
            <button
              type="button"
              class="button"
              onClick={() => entering.ask({ do: "enterPassphrase", text, confirmed: true })}
            >
              Use it anyway
            </button>
          </>
        )}
      </form>
      <h3>{presence.encrypted ? "Has someone left, or has it leaked?" : "Are you the first?"}</h3>
      {isAsking ? (
        <Question action="Create it" onConfirm={create} onCancel={() => setAsking(false)}>
          You cannot chat with your colleagues until they enter the new passphrase.
          {hasLinks && " Your link for guests and your linked devices stop working for good."}
        </Question>
      ) : (
        <button type="button" class="button" onClick={presence.encrypted ? () => setAsking(true) : create}>
          {presence.encrypted ? "Create a new passphrase" : "Create a passphrase"}
        </button>
      )}
      {choosing.failure}
      {earlier.length > 0 && <h3>Earlier passphrases</h3>}
      {earlier.map((passphrase) => (
        <Reuse key={passphrase.text} chat={chat} passphrase={passphrase} />
      ))}
    </div>
  );
}

/** Reuse returns to an earlier passphrase, after the chat has warned who can then read along. */
function Reuse({ chat, passphrase: { text, lastUse } }: { chat: Chat; passphrase: Passphrase }) {
  const { ask, failure } = useRequests(chat);
  const [warning, setWarning] = useState<string>();
  const enter = async (confirmed: boolean) => {
    setCreator("");
    setWarning((await ask({ do: "enterPassphrase", text, confirmed }))?.warning);
  };
  return (
    <>
      <div class="address">
        <code class="passphrase" translate={false}>
          {text}
        </code>
        <button type="button" class="button" onClick={() => enter(false)}>
          Use again
        </button>
      </div>
      {lastUse && (
        <p class="hint last-use">
          Last used on {dates.format(lastUse)} at {clock(lastUse)}
        </p>
      )}
      {warning && (
        <Question action="Go back to it" onConfirm={() => enter(true)} onCancel={() => setWarning(undefined)}>
          {warning}
        </Question>
      )}
      {failure}
    </>
  );
}
