import type { Health } from "./api";
import type { Page } from "./page";
import { clock, day, fill, when } from "./words";

export const spans: [number, string][] = [
  [900, "15 min"],
  [3600, "1 hour"],
  [21_600, "6 hours"],
  [86_400, "24 hours"],
  [604_800, "7 days"],
];

// spanFor returns the shortest time range of at least an hour that includes a time, in ms.
export function spanFor(at: number | null): number {
  const age = Math.max(3600, at === null ? 0 : (Date.now() - at) / 1000);
  return 1000 * (spans.find(([seconds]) => seconds >= age)?.[0] ?? 604_800);
}

// tickSteps are the possible intervals between the labels of the time axis, in seconds.
const tickSteps = [60, 300, 600, 1800, 3600, 7200, 14_400, 43_200, 86_400, 172_800];

// axisTicks returns the round local times that label the time axis, and the interval between them in ms.
function axisTicks(p: Page): { step: number; ticks: number[] } {
  const isNarrow = window.innerWidth < 720;
  const maxTicks = isNarrow ? 4 : 7;
  const step = 1000 * (tickSteps.find((s) => p.span / 1000 / s <= maxTicks) ?? 172_800);
  const zoneOffset = new Date(p.live).getTimezoneOffset() * 60_000;
  const from = p.live - p.span;
  const first = Math.ceil((from - zoneOffset) / step) * step + zoneOffset;
  // Labels stay clear of the left edge, and of the label "now" on the right.
  const earliest = from + p.span * 0.03;
  const latest = p.live - p.span * (isNarrow ? 0.22 : 0.06);
  const ticks: number[] = [];
  for (let t = first; t < latest; t += step) {
    if (t > earliest) ticks.push(t);
  }
  return { step, ticks };
}

// Player shows the mesh's health over time, and lets the user jump to an earlier time.
export function Player({
  page: p,
  health,
  lost,
  show,
  back,
  setSpan,
}: {
  page: Page;
  health?: Health;
  lost: number;
  show(at: number | null): void;
  back(): void;
  setSpan(ms: number): void;
}) {
  const from = p.live - p.span;
  const x = (t: number) => Math.min(100, Math.max(0, ((t - from) / p.span) * 100));
  const { step, ticks } = axisTicks(p);
  const most = Math.max(1, ...(health?.marks ?? []));
  const markHeight = (lines: number) => 11 * (Math.log(1 + lines) / Math.log(1 + most));
  const liveLabel = lost ? "Not live" : "Live";
  const state = p.mesh.verdict.state;
  return (
    // biome-ignore lint/a11y/useAriaPropsSupportedByRole: a top-level footer is a landmark, which may have a label
    <footer
      class={`player ${p.past ? "past" : ""} ${state === "missing" ? "bad" : ""} ${lost ? "lost" : ""}`}
      aria-label="Time"
    >
      <button
        type="button"
        class={p.past ? "btn live" : "live on"}
        aria-pressed={!p.past}
        title="Show the present (l)"
        onClick={() => show(null)}
      >
        {p.past ? "Back to now" : liveLabel}
      </button>
      <button
        type="button"
        class="btn last"
        disabled={!health?.mesh.some((s) => s.is === "missing")}
        title="Go to the last problem before this time (p)"
        onClick={back}
      >
        Last problem
      </button>
      <div class="track">
        <div>
          <svg class="marks" viewBox="0 0 240 13" preserveAspectRatio="none" aria-hidden="true">
            {health?.marks.map(
              (n, i) => n > 0 && <rect key={i} x={i} width="0.700" height={2 + markHeight(n)} y={11 - markHeight(n)} />,
            )}
          </svg>
          <svg class="ribbon" viewBox="0 0 100 12" preserveAspectRatio="none" aria-hidden="true">
            <rect class="unknown" width="100" height="12" />
            {health?.mesh.map((s) => (
              <rect
                key={s.from}
                class={s.is}
                x={x(s.from)}
                width={Math.max(s.is === "missing" ? 0.3 : 0, x(s.to || p.live) - x(s.from))}
                height="12"
              />
            ))}
          </svg>
          {p.past && <i class="fog" style={{ left: `${x(p.now)}%` }} />}
          {ticks.map((t) => (
            <span key={t} class="hour num" style={{ left: `${x(t)}%` }}>
              {step >= 86_400_000 ? day(t) : clock(t, false)}
            </span>
          ))}
          <span class="hour now">now</span>
        </div>
        <input
          type="range"
          aria-label="Time shown"
          min={-p.span / 1000}
          max={0}
          step={1}
          value={(p.now - p.live) / 1000}
          aria-valuetext={p.past ? `${when(p.now, p.live)}, ${fill(p.mesh.verdict.title, p.now, true)}` : "now"}
          onInput={(e) =>
            show(Number(e.currentTarget.value) >= -1 ? null : p.live + Number(e.currentTarget.value) * 1000)
          }
        />
      </div>
      <select
        class="span"
        aria-label="Time range"
        value={p.span / 1000}
        onChange={(e) => setSpan(Number(e.currentTarget.value) * 1000)}
      >
        {spans.map(([s, label]) => (
          <option key={s} value={s}>
            {label}
          </option>
        ))}
      </select>
    </footer>
  );
}
