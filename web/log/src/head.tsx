import { useEffect, useState } from "preact/hooks";
import type { Verdict } from "./api";
import type { Page } from "./page";
import { stored } from "./page";
import { Seal } from "./signs";
import { clock, fill, lasting, when } from "./words";

const themes: [string, string, string][] = [
  ["", "System default", "M8 1.500a6.500 6.500 0 0 0 0 13zM8 1.500a6.500 6.500 0 0 1 0 13"],
  [
    "light",
    "Light",
    "M8 5a3 3 0 1 0 0 6 3 3 0 0 0 0-6M8 1v1.500M8 13.500V15M1 8h1.500M13.500 8H15M3 3l1 1M12 12l1 1M13 3l-1 1M4 12l-1 1",
  ],
  ["dark", "Dark", "M13.500 9.800A6 6 0 0 1 6.200 2.500a6 6 0 1 0 7.300 7.300z"],
];

export function Themes({ name }: { name: string }) {
  const [theme, set] = useState(stored<string>("theme") ?? "");
  useEffect(() => {
    document.documentElement.dataset.theme = theme;
    stored("theme", theme);
  }, [theme]);
  return (
    <fieldset class="themes">
      <legend class="unseen">Colors</legend>
      {themes.map(([value, label, path], i) => (
        <label key={value} title={label}>
          <input type="radio" name={name} aria-label={label} checked={theme === value} onChange={() => set(value)} />
          <svg viewBox="0 0 16 16" aria-hidden="true" class={i ? "" : "half"}>
            <path d={path} />
          </svg>
        </label>
      ))}
    </fieldset>
  );
}

export interface Answer extends Verdict {
  act?: [string, () => void];
}

// timeShown describes the time that the page displays. lost is when its data became stale, or 0.
function timeShown(p: Page, lost: number): string {
  if (p.past) return `${when(p.now, p.live)}, ${lasting(p.live - p.now)} ago`;
  return lost ? `not live, as of ${clock(lost)}` : `live, ${clock(p.live)}`;
}

interface HeadProps {
  page: Page;
  verdict: Answer;
  lost: number;
  hasSearch: boolean;
}

export function Head({ page: p, verdict: v, lost, hasSearch }: HeadProps) {
  const rtts = p.nodes.flatMap((n) => (n.rtt ? [n.rtt] : [])).sort((a, b) => a - b);
  const groups = new Set(p.nodes.flatMap((n) => n.groups)).size;
  const level = { connected: "ok", quiet: "quiet", unknown: "off" }[v.state as string] ?? "bad";
  return (
    <header class={`head ${level} ${p.past ? "past" : ""}`}>
      <Seal of={v.sign} />
      <div class="answer">
        <p class="mesh">
          <b>{p.mesh.name}</b> <span class="num">{timeShown(p, lost)}</span>
        </p>
        <h1>{v.title}</h1>
        <p>{fill(v.detail, p.now, p.past)}</p>
      </div>
      <p class="unseen" role="status">
        {v.title}
      </p>
      {v.act && (
        <button type="button" class={`btn act ${p.past ? "" : "solid"}`} onClick={v.act[1]}>
          {v.act[0]}
        </button>
      )}
      {p.nodes.length > 0 && (
        <dl class="facts">
          {[
            ["Nodes", p.nodes.filter((n) => n.is !== "unknown").length, ""],
            ["Groups", groups, ""],
            ["Round trip", rtts[rtts.length >> 1]?.toFixed(1) ?? "–", "ms"],
            [
              "Lost messages",
              p.mesh.observed ? p.mesh.lost : "–",
              p.mesh.observed ? `in ${lasting(p.mesh.observed, true)}` : "",
            ],
          ].map(([name, value, unit]) => (
            <div key={name}>
              <dt>{name}</dt>
              <dd>
                {value} <small>{unit}</small>
              </dd>
            </div>
          ))}
        </dl>
      )}
      <div class="find" hidden={!hasSearch}>
        <input
          id="find"
          type="search"
          value={p.find}
          placeholder={window.innerWidth < 720 && v.act ? "Find" : "Find a node or word"}
          aria-label="Search for a node, a group or a word in the log"
          onInput={(e) => p.search(e.currentTarget.value)}
        />
        {/* biome-ignore lint/a11y/noAriaHiddenOnFocusable: kbd cannot take the focus */}
        <kbd aria-hidden="true">/</kbd>
      </div>
      <Themes name="theme" />
    </header>
  );
}
