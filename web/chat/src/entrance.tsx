// The screens before and after the chat, and the form for a name.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { acceptOffer, getSeat, type Role, reasonOf, type Seat, takeSeat } from "./api";
import type { Ending } from "./connection";
import { Brand, Icon } from "./icon";
import type { Unsent } from "./outbox";
import { labelOf } from "./sending";
import { pause } from "./time";
import { escaped } from "./words";

/** longestName is far above what the server takes, so that the server's reason is shown for a long name. */
const longestName = 200;

export function Card({ title, children }: { title: ComponentChildren; children: ComponentChildren }) {
  return (
    <main class="entrance">
      <div class="card">
        <Brand />
        <h1>{title}</h1>
        {children}
      </div>
    </main>
  );
}

export function Join({ host, onJoin }: { host: string; onJoin(seat: Seat): void }) {
  return (
    <Card
      title={
        <>
          <bdi>{host}</bdi> invites you
        </>
      }
    >
      <p class="soft">Pick a name, and take part as a guest. You need no account.</p>
      <NameForm action="Join" submit={async (name) => onJoin(await takeSeat(name))} />
      <Cautions host={host} />
    </Card>
  );
}

/** Offer asks before a device link is used, so that nobody is put on another person's seat unawares. */
export function Offer({ seat, onAccept }: { seat: Seat; onAccept(seat: Seat): void }) {
  const [failure, setFailure] = useState("");
  const accept = () => acceptOffer().then(onAccept, (error) => setFailure(reasonOf(error)));
  return (
    <Card
      title={
        <>
          Continue as <bdi>{seat.offer}</bdi>?
        </>
      }
    >
      <p class="soft">
        This browser will share the name, rooms and whispers of your other device.
        {seat.seated && " It will no longer have its current name in this chat."}
      </p>
      {failure && (
        <p class="failure" role="alert">
          {failure}
        </p>
      )}
      <button type="button" class="button solid" onClick={accept}>
        Add this device
      </button>
      {seat.seated && (
        <a class="button" href="./">
          Keep my current name
        </a>
      )}
      <Cautions />
    </Card>
  );
}

/** Cautions says who else can read along. host is missing if the reader is the host. */
export function Cautions({ host }: { host?: string }) {
  return (
    <ul class="cautions">
      {location.protocol === "http:" && (
        <li class="warning">
          <Icon name="unlocked" />
          <span>Not encrypted: plain HTTP can be read by others on this network.</span>
        </li>
      )}
      {host !== undefined && (
        <li>
          <Icon name="computer" />
          <span>
            Whispers pass through <bdi>{host}</bdi>’s computer.
          </span>
        </li>
      )}
    </ul>
  );
}

type NameFormProps = { action: string; initial?: string; submit(name: string): Promise<void> };

export function NameForm({ action, initial = "", submit }: NameFormProps) {
  const [name, setName] = useState(initial);
  const [failure, setFailure] = useState("");
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => input.current?.focus(), []);
  const onSubmit = (event: Event) => {
    event.preventDefault();
    setFailure("");
    submit(name).catch((error) => {
      setFailure(reasonOf(error));
      input.current?.focus();
    });
  };
  return (
    <form class="name-form" onSubmit={onSubmit}>
      <label for="name">Your name</label>
      <input
        id="name"
        ref={input}
        class="field"
        type="text"
        dir="auto"
        autocomplete="given-name"
        enterkeyhint="go"
        spellcheck={false}
        maxLength={longestName}
        aria-invalid={failure !== ""}
        aria-describedby="name-failure"
        value={name}
        onInput={(event) => setName(event.currentTarget.value)}
      />
      <p id="name-failure" class="failure" role="alert">
        {failure}
      </p>
      <button type="submit" class="button solid">
        {action}
      </button>
    </form>
  );
}

type Farewell = { title: string; text: string };

const askForLink = "To come back, ask for the current link or QR code.";

const endings: Record<Ending, Farewell> = {
  dismissed: { title: "You are no longer a guest", text: `The host has dismissed you. ${askForLink}` },
  revoked: { title: "This device was removed", text: "To add it again, choose Devices in your other browser." },
  quit: { title: "The chat has ended", text: "You can close this window. To start again, run zyre chat --open." },
  switched: {
    title: "The chat has a new passphrase",
    text: "The host has moved to a new encrypted chat, in which this link does not work. Ask for a new link or QR code.",
  },
  outdated: {
    title: "This link is outdated",
    text: `The host has started the chat with a new link or has dismissed you, or this device was removed. ${askForLink}`,
  },
};

const outdated: Record<Role, Farewell> = {
  guest: endings.outdated,
  device: endings.revoked,
  owner: { title: "The chat has restarted", text: "Run zyre chat --open to sign this window in again." },
};

const switchStates = {
  waiting: { title: "Encrypting…", text: "The chat is restarting with the passphrase." },
  ready: {
    title: "The chat has a new passphrase",
    text: "What you wrote for the previous chat is not sent to this one.",
  },
  failed: {
    title: "The chat has not restarted",
    text: "Your passphrase is saved. Open Zyre Chat from the menu, or run zyre chat --open.",
  },
};

/** switchDelay is the time before each request for the restarted chat, in milliseconds. */
const switchDelay = 300;
const switchAttempts = 5;

export function Ended({ role, ending, unsent }: { role: Role; ending: Ending; unsent: Unsent[] }) {
  const isOwnSwitch = ending === "switched" && role === "owner";
  if (isOwnSwitch) {
    return <Switching unsent={unsent} />;
  }
  const { title, text } = ending === "outdated" ? outdated[role] : endings[ending];
  return (
    <Card title={title}>
      <p role="alert">{text}</p>
      <NotSent unsent={unsent} />
    </Card>
  );
}

/** Switching waits for the chat to restart with a new passphrase. The chat holds requests until it has. */
function Switching({ unsent }: { unsent: Unsent[] }) {
  const [state, setState] = useState<"waiting" | "ready" | "failed">("waiting");
  const hasUnsent = unsent.length > 0;
  useLayoutEffect(() => {
    // A request can still reach the previous chat, which then closes its connection.
    const ask = (attempts: number): Promise<Seat> =>
      pause(switchDelay)
        .then(() => getSeat())
        .catch((error) => (attempts > 1 ? ask(attempts - 1) : Promise.reject(error)));
    ask(switchAttempts).then(
      () => (hasUnsent ? setState("ready") : location.reload()),
      () => setState("failed"),
    );
  }, []);
  const { title, text } = switchStates[state];
  return (
    <Card title={title}>
      <p role="status">{text}</p>
      <NotSent unsent={unsent} />
      {state === "ready" && (
        <button type="button" class="button solid" onClick={() => location.reload()}>
          Continue
        </button>
      )}
    </Card>
  );
}

function NotSent({ unsent }: { unsent: Unsent[] }) {
  return (
    <>
      {unsent.length > 0 && <h2>Not sent</h2>}
      {unsent.map((item) => (
        <p key={item.key} class="bubble text" dir="auto">
          {item.transfer ? labelOf(item.transfer).name : escaped(item.text)}
        </p>
      ))}
    </>
  );
}
