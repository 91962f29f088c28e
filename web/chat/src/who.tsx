import type { Message, Who } from "./api";

const tints = 5;

function Proved() {
  return (
    <span class="proved" role="img" aria-label="proved" title="A key proves this name">
      ✓
    </span>
  );
}

function Doubtful() {
  return (
    <span class="doubtful" role="img" aria-label="not proved" title="Nothing proves this name">
      ~
    </span>
  );
}

/** Legend explains the marks, if one of the people has one. */
export function Legend({ people }: { people: Who[] }) {
  if (!people.some((who) => who.proved || who.doubtful)) {
    return null;
  }
  return (
    <p class="legend">
      <Proved />
      name proved by a key · <Doubtful /> not proved
    </p>
  );
}

/** Note shows what follows a name. A check mark in any other place is part of a name, and proves nothing. */
export function Note({ who: { note = "" } }: { who: Who }) {
  const [, before, member] = note.match(/^(guest of |)✓(.*)$/) ?? [];
  return member === undefined ? (
    note
  ) : (
    <>
      {before}
      <Proved />
      {member}
    </>
  );
}

/** Author shows who has written a message. That it was passed on matters only where a name is in doubt. */
export function Author({ message: { from, passedOn } }: { message: Message }) {
  return (
    <span class="byline">
      <Name who={from} />{" "}
      {from.note && (
        <small>
          <Note who={from} />
        </small>
      )}
      {passedOn && from.doubtful && <small title="It has come from another chat than its author’s">passed on</small>}
    </span>
  );
}

/** Name shows a name with the marks that it has in the terminal. The text direction of each part is isolated. */
export function Name({ who }: { who: Who }) {
  return (
    <span class="name">
      {who.proved && <Proved />}
      {who.doubtful && <Doubtful />}
      <bdi>{who.name}</bdi>
    </span>
  );
}

export function Avatar({ who, here }: { who: Who; here?: boolean }) {
  const initial = who.name.match(/[\p{L}\p{N}]/u)?.[0] ?? "?";
  const tint = [...who.name].reduce((sum, letter) => sum + letter.charCodeAt(0), 0) % tints;
  return <span class={`avatar tint${tint}${here ? " here" : ""}`} data-initial={initial} aria-hidden="true" />;
}
