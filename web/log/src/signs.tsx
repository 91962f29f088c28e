import type { State } from "./api";

const shapes: Record<string, string> = {
  disc: "M5 1a4 4 0 1 0 0 8 4 4 0 0 0 0-8z",
  diamond: "M5 .5 9.5 5 5 9.500 .5 5z",
  triangle: "M5 .5 10 9.500H0z",
  plus: "M4 1h2v3h3v2H6v3H4V6H1V4h3z",
  lines: "M0 2h10v1.600H0zM0 5.600h6.500v1.600H0z",
};

const shapeOf: Record<string, string> = {
  connected: "disc",
  quiet: "diamond",
  silent: "triangle",
  missing: "triangle",
  came: "disc",
  back: "disc",
  joined: "disc",
  split: "triangle",
  group: "plus",
  leads: "plus",
  restarted: "plus",
  line: "lines",
  warning: "diamond",
  gap: "diamond",
};

// Sign shows a state, or a kind of event, by its shape and color.
export function Sign({ of }: { of: State | string }) {
  const shape = shapeOf[of];
  return (
    <svg class={`sign ${of}`} viewBox="0 0 10 10" aria-hidden="true">
      {shape ? <path d={shapes[shape]} /> : <circle class="ring" cx="5" cy="5" r="3.600" />}
    </svg>
  );
}

const seals: Record<string, string> = {
  ok: "m14 23 6 6 11-13",
  one: "M22 13v11M22 30.500v.5",
  off: "M13 22h.5M22 22h.5M31 22h.5",
  split: "M18 12v20M26 12v20M8.500 22H14M30 22h5.500",
};

export const Seal = ({ of }: { of: string }) => (
  <svg class="seal" viewBox="0 0 44 44" aria-hidden="true">
    <rect width="44" height="44" rx={of === "ok" ? 22 : 9} />
    <path d={seals[of]} />
  </svg>
);

export const Close = ({ onClick }: { onClick(): void }) => (
  <button type="button" class="close" aria-label="Close" title="Close (Esc)" onClick={onClick}>
    <svg viewBox="0 0 14 14" aria-hidden="true">
      <path d="m2 2 10 10M12 2 2 12" />
    </svg>
  </button>
);
