import { useState } from "preact/hooks";
import type { About, Entry, Happening } from "./api";
import { get } from "./api";
import { Themes } from "./head";
import { useAsked } from "./hooks";
import type { Page } from "./page";
import { Sign } from "./signs";
import { bytes, clock, count, day, glue, when } from "./words";

export const only = [
  ["", "All"],
  ["problems", "Problems"],
  ["log", "Log"],
] as const;

export function Events({
  page: p,
  kind,
  setKind,
  since,
}: {
  page: Page;
  kind: string;
  setKind(k: string): void;
  since: number;
}) {
  const step = 60_000; // the start of the period advances once a minute
  const from = Math.floor(Math.min(since, p.live - 86_400_000) / step) * step;
  const to = p.past ? p.now : p.live + step;
  const list = useAsked<{ happenings: Happening[]; more: boolean }>(
    `${kind} ${p.find} ${from} ${p.past ? to : `${p.mesh.row} ${p.mesh.lines}`}`,
    () => get("happenings", { from, to, only: kind, text: p.find }),
  );
  const about = useAsked<About>(
    `${Math.floor(p.live / 300_000)} ${p.mesh.self} ${p.mesh.observed < 300_000 ? p.mesh.row : ""}`,
    () => get("about", {}),
  );
  const rows = list?.happenings ?? [];
  return (
    <aside class="side" aria-label="What happened">
      <div class="bar">
        <h2>What happened</h2>
        {/* biome-ignore lint/a11y/useSemanticElements: these are toolbar buttons, not the fields of a form */}
        <div class="only" role="group" aria-label="Show">
          {only.map(([value, label]) => (
            <button type="button" key={label} aria-pressed={kind === value} onClick={() => setKind(value)}>
              {label}
            </button>
          ))}
        </div>
      </div>
      <div class="pane feed">
        {rows.map((r) => (
          <Row key={r.id} row={r} page={p} hot={isOngoing(r, rows, p)} />
        ))}
        {list && !rows.length && (
          <p class="end">{p.find || kind ? "No matches. Try another search, or select All." : "Nothing yet."}</p>
        )}
        {about && about.entries > 0 && (
          <p class="end">
            Stored since {day(about.first)}, {clock(about.first, false)}: {count(about.entries)} log lines,{" "}
            {bytes(about.bytes)}.{about.dropped > 0 && ` ${count(about.dropped)} arrived too fast to be stored.`}
          </p>
        )}
        <div class="foot">
          Colors <Themes name="theme-2" />
        </div>
      </div>
    </aside>
  );
}

const isMeshProblem = (r: Happening) => !!r.problem && !r.log;

// isOngoing reports whether r is the latest of rows about a problem that still exists at the displayed time.
function isOngoing(r: Happening, rows: Happening[], p: Page): boolean {
  if (!isMeshProblem(r)) return false;
  if (r.kind === "split") return p.mesh.parts > 1 && r === rows.find((other) => other.kind === "split");
  const { verdict } = p.mesh;
  const isStillMissing = verdict.state === "missing" && r.nodes.some((id) => verdict.nodes.includes(id));
  const isRecent = r.at > p.now - 86_400_000;
  const sharesNode = (other: Happening) => other.nodes.some((id) => r.nodes.includes(id));
  return isStillMissing && isRecent && r === rows.find((other) => isMeshProblem(other) && sharesNode(other));
}

function Row({ row: r, page: p, hot }: { row: Happening; page: Page; hot: boolean }) {
  const [open, setOpen] = useState(false);
  return (
    <details class={hot ? "hot" : ""} onToggle={(e) => setOpen(e.currentTarget.open)}>
      <summary>
        <time>{when(r.at, p.live)}</time>
        <Sign of={r.kind === "line" && r.problem ? "warning" : r.kind} />
        <span>
          <b>{r.who}</b>
          {glue(r.what)}
          {r.detail && <small>{glue(r.detail)}</small>}
        </span>
      </summary>
      {open && (
        <Lines
          query={{
            event: r.events.join(","),
            since: r.at - 15_000,
            until: r.last + 5000,
            [r.log ? "node" : "peer"]: r.nodes.length === 1 && r.kind !== "gap" ? (r.nodes[0] ?? "") : "",
          }}
          page={p}
          all={r.lines}
        />
      )}
    </details>
  );
}

// Lines shows raw log records: the first five, until the user asks for all.
export function Lines({
  query,
  page: p,
  all,
  status = 0,
}: {
  query: Record<string, string | number>;
  page: Page;
  all?: number;
  status?: number;
}) {
  const [limit, setLimit] = useState(5);
  const list = useAsked<{ entries: Entry[]; more: boolean }>(`${JSON.stringify(query)} ${limit}`, () =>
    get("entries", { ...query, limit, status }),
  );
  const names = new Map(p.nodes.map((n) => [n.id, p.label(n)]));
  return (
    <div class="lines">
      {list?.entries.map((e) => (
        <p key={e.key}>
          {clock(e.time)}.{String(Math.floor(e.time) % 1000).padStart(3, "0")} {e.name}{" "}
          <b>{e.event === "TEXT" ? e.level : e.event}</b>{" "}
          {e.peer ? (names.get(e.peer) ?? e.text ?? e.peer.slice(0, 6)) : e.text} {e.group}{" "}
          {String(e.attrs?.reason ?? "")}
        </p>
      ))}
      {list && !list.entries.length && (
        <p>No log lines found. They may have been pruned, or the node's clock may be wrong.</p>
      )}
      {list?.more && limit === 5 && (
        <button type="button" onClick={() => setLimit(500)}>
          Show {all && all > 5 ? `all ${count(all)}` : "more"} log lines
        </button>
      )}
    </div>
  );
}
