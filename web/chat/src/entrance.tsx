// The screens before and after the chat, and the form for a name.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { reasonOf, type Seat, takeSeat } from "./api";
import type { Ending } from "./connection";
import { Brand, Icon } from "./icon";
import type { Unsent } from "./outbox";
import { labelOf } from "./sending";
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

/** Cautions says who else can read along. */
export function Cautions({ host }: { host: string }) {
  return (
    <ul class="cautions">
      {location.protocol === "http:" && (
        <li class="warning">
          <Icon name="unlocked" />
          <span>Not encrypted: plain HTTP can be read by others on this network.</span>
        </li>
      )}
      <li>
        <Icon name="computer" />
        <span>
          Whispers pass through <bdi>{host}</bdi>’s computer.
        </span>
      </li>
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

const endings: Record<Ending, { title: string; text: string }> = {
  dismissed: { title: "You are no longer a guest", text: "The host has dismissed you." },
  outdated: {
    title: "This link is outdated",
    text: "The host has started the chat with a new link, or has dismissed you.",
  },
};

export function Ended({ ending, unsent }: { ending: Ending; unsent: Unsent[] }) {
  return (
    <Card title={endings[ending].title}>
      <p role="alert">{endings[ending].text} To come back, ask for the current link or QR code.</p>
      {unsent.length > 0 && <h2>Not sent</h2>}
      {unsent.map((item) => (
        <p key={item.key} class="bubble text" dir="auto">
          {item.transfer ? labelOf(item.transfer).name : escaped(item.text)}
        </p>
      ))}
    </Card>
  );
}
