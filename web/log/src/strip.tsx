import type { MeshNode, Stretch } from "./api";
import type { Page } from "./page";
import { lasting, when } from "./words";

const thinnest = 5; // of 1000, so that short periods remain visible

// Strip shows the states of a node on the axis of the time strip. It is gray where they are
// not known: before the first report, in pauses of the collector, and after the time that is shown.
export function Strip({ node, page: p }: { node: MeshNode; page: Page }) {
  const from = p.live - p.span;
  const x = (t: number) => ((Math.min(Math.max(t, from), p.live) - from) / p.span) * 1000;
  const parts = node.past.filter((s) => (s.to || p.now) > from && s.is !== "quiet");
  const known = Math.min(x(node.known), x(p.now) - thinnest);
  return (
    <svg class="strip" viewBox="0 0 1000 8" preserveAspectRatio="none" role="img" aria-label={story(node, p)}>
      <rect class="unknown" width="1000" height="8" />
      <rect class="connected" x={known} width={x(p.now) - known} height="8" />
      {parts.map((s) => {
        const width = Math.max(s.is === "unknown" ? 0 : thinnest, x(s.to || p.now) - x(s.from));
        return (
          <rect key={`${s.from} ${s.is}`} class={s.is} x={Math.min(x(s.from), 1000 - width)} width={width} height="8" />
        );
      })}
    </svg>
  );
}

export const interrupted = (n: MeshNode, p: Page) =>
  n.past.some((s) => s.is !== "quiet" && s.is !== "unknown" && (s.to || p.live) > p.live - p.span && s.from <= p.now);

const spans: Record<number, string> = {
  900: "Last 15 min",
  3600: "Last hour",
  21600: "Last 6 hours",
  86400: "Last 24 hours",
};
export const spanName = (p: Page) => spans[p.span / 1000] ?? "Last 7 days";

// story describes the strip in words. It names the whole span only if there is data for all of it.
export function story(n: MeshNode, p: Page): string {
  const from = Math.max(n.known, p.live - p.span);
  const length = (s: Stretch) => Math.min(s.to || p.now, p.now) - Math.max(s.from, from);
  const within = n.past.filter((s) => s.is !== "quiet" && (s.to || p.now) > from && s.from <= p.now);
  const unknown = within.filter((s) => s.is === "unknown").reduce((sum, s) => sum + length(s), 0);
  const list = within
    .filter((s) => s.is !== "unknown" && (length(s) >= 500 || !s.to))
    .map(
      (s) => `${s.is === "left" ? "offline" : s.is === "silent" ? "no answer" : "missing"} for ${lasting(length(s))}`,
    );
  const more = list.length - 2;
  const trouble = list.slice(-2).join(", ") + (more > 0 ? ` and ${more} more` : "");
  const whole = n.known <= p.live - p.span && !p.past;
  const period = whole
    ? spanName(p)
    : p.past
      ? `${when(from, p.live)} to ${when(p.now, p.live)}`
      : `Since ${when(from, p.live)}`;
  if (unknown > 0)
    return `${period}: ${trouble && `${trouble}, `}unknown for ${lasting(unknown)}${trouble || unknown >= p.now - from ? "" : ", otherwise connected"}`;
  return `${period}: ${trouble || (whole ? "connected throughout" : `connected for ${lasting(p.now - from)}`)}`;
}
