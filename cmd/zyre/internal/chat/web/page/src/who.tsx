import type { Who } from "./api";

const tints = 5;

/** Name shows a name with the marks that it has in the terminal. Each part keeps its direction to itself. */
export function Name({ who }: { who: Who }) {
  return (
    <span class="name">
      {who.proved && (
        <span class="proved" role="img" aria-label="proved" title="A key proves this name">
          ✓
        </span>
      )}
      {who.doubtful && (
        <span class="doubtful" role="img" aria-label="not proved" title="Nothing proves this name">
          ~
        </span>
      )}
      <bdi>{who.name}</bdi>
    </span>
  );
}

export function Avatar({ who, here }: { who: Who; here?: boolean }) {
  const initial = who.name.match(/[\p{L}\p{N}]/u)?.[0] ?? "?";
  const tint = [...who.name].reduce((sum, letter) => sum + letter.charCodeAt(0), 0) % tints;
  return <span class={`avatar tint${tint}${here ? " here" : ""}`} data-initial={initial} aria-hidden="true" />;
}
