import type { ComponentChildren } from "preact";
import type { MeshNode } from "./api";
import { rem, useSize } from "./hooks";
import type { Page } from "./page";
import { bad, fits, owner, role } from "./page";
import { Sign } from "./signs";
import { interrupted, Strip, story } from "./strip";
import { clock, lasting, upper } from "./words";

type Size = "row" | "large" | "normal" | "small" | "cell";

const words: Record<string, string> = {
  connected: "connected",
  quiet: "quiet",
  silent: "not answering",
  missing: "missing",
  left: "left",
  unknown: "unknown",
};

// trouble describes a node's problem; short makes it fit a tile.
export function trouble(n: MeshNode, now: number, short = false): string {
  const separator = short ? "," : " for";
  const age = lasting(now - n.since, short);
  switch (n.is) {
    case "quiet":
    case "unknown":
      return `${n.is}${separator} ${age}`;
    case "silent":
    case "missing":
      if (n.cause === "exited") return `crashed ${lasting(now - (n.heard ?? n.since), short)} ago`;
      return `no answer${separator} ${lasting(now - (n.heard ?? n.since), short)}`;
    case "left":
      return `left ${age} ago`;
  }
  return "";
}

// Only one tile is a tab stop: the selected one, or else the first. Arrow keys move between tiles.
let first = true;
export const restart = () => {
  first = true;
};

// describe returns the accessible name of a node's tile.
function describe(n: MeshNode, p: Page): string {
  const details = [owner(n), role(n, p).toLowerCase(), words[n.is], trouble(n, p.now)];
  return [p.label(n), ...details.filter(Boolean)].join(", ");
}

// noteOf returns the line below a tile's name: the node's problem, or else as many facts as fit.
function noteOf(n: MeshNode, p: Page, size: Size): string | undefined {
  const problem = trouble(n, p.now, true);
  if (problem) return upper(problem);
  if (size === "normal") return owner(n) || role(n, p) || n.groups[0];
  const showsSeenBy = size === "large" && n.seenBy < n.of && p.mesh.parts < 2;
  const seenBy = showsSeenBy ? `Seen by ${n.seenBy} of ${n.of}` : "";
  return [owner(n), role(n, p), seenBy, n.host, n.groups.join(", ")].filter(Boolean).join(" · ");
}

// seenByText describes how many nodes see n.
function seenByText(n: MeshNode): string {
  if (n.of < 1) return "–";
  return n.seenBy >= n.of ? `all ${n.of}` : `${n.seenBy} of ${n.of}`;
}

function Tile({ node: n, page: p, size, label }: { node: MeshNode; page: Page; size: Size; label?: string }) {
  const isTabStop = p.chosen ? p.chosen === n.id : first;
  first = false;
  const description = describe(n, p);
  const hasRoomForStrip = size === "normal" || size === "large";
  return (
    <button
      type="button"
      class={`tile ${size} ${n.is} ${fits(n, p.find) ? "" : "pale"}`}
      data-id={n.id}
      aria-pressed={p.chosen === n.id}
      aria-label={description}
      title={description}
      tabIndex={isTabStop ? 0 : -1}
      onClick={() => p.choose(n.id)}
    >
      <span class="who">
        <span class="name">
          <Sign of={n.is} />
          <b>{label ?? p.label(n)}</b>
          {size === "large" && n.rtt ? <span class="num soft">{n.rtt.toFixed(1)} ms</span> : null}
        </span>
        {size !== "small" && size !== "cell" && <span class="note">{noteOf(n, p, size)}</span>}
      </span>
      {size === "row" && (
        <>
          <span>
            <Strip node={n} page={p} />
            <small>{story(n, p)}</small>
          </span>
          <span class="value num">
            {n.rtt ? `${n.rtt.toFixed(1)} ms` : "–"}
            <small>round trip</small>
          </span>
          <span class="value num">
            {seenByText(n)}
            <small>see it</small>
          </span>
        </>
      )}
      {hasRoomForStrip && interrupted(n, p) && <Strip node={n} page={p} />}
    </button>
  );
}

interface Host {
  name: string;
  address: string;
  nodes: MeshNode[];
  cut: number; // length of the common name prefix, which the row's heading shows
}

// hostsOf groups nodes by host, if hosts average three or more nodes.
export function hostsOf(nodes: MeshNode[]): Host[] | null {
  const by = new Map<string, MeshNode[]>();
  for (const n of nodes) by.set(n.host ?? "", [...(by.get(n.host ?? "") ?? []), n]);
  if (by.size * 3 > nodes.length || by.has("") || by.size < 2) return null;
  return [...by].map(([address, list]) => {
    const sample = list[0]?.name ?? "";
    let cut = sample.length;
    for (const n of list) while (!n.name.startsWith(sample.slice(0, cut))) cut--;
    while (cut > 0 && !/[-._ /]/.test(sample.charAt(cut - 1))) cut--;
    return { name: cut > 1 ? sample.slice(0, cut - 1) : address, address, nodes: list, cut: cut > 1 ? cut : 0 };
  });
}

function Hosts({ hosts, page: p, width, height }: { hosts: Host[]; page: Page; width: number; height: number }) {
  const r = rem();
  const room = window.innerWidth < 720 ? width : width - 9.6 * r;
  const longest = Math.max(...hosts.flatMap((h) => h.nodes.map((n) => n.title.length - h.cut)));
  const cell = Math.max(2.7, longest * 0.62 + 0.9) * r;
  const most = Math.max(1, Math.floor((room + 5) / (cell + 5)));
  const largest = Math.max(...hosts.map((h) => h.nodes.length));
  const columns = Math.ceil(largest / Math.ceil(largest / most)); // balances the lengths of the rows
  const rows = hosts.reduce((sum, h) => sum + Math.ceil(h.nodes.length / columns), 0);
  const high = Math.max(30, Math.min(44, (height - hosts.length * 15) / rows - 5));
  return (
    <div class="hosts">
      {hosts.map((h) => (
        <section key={h.address} aria-label={h.name}>
          <h3>
            {h.name}
            {h.name !== h.address && <small class="num">{h.address}</small>}
          </h3>
          <div
            class="cells"
            style={{ gridTemplateColumns: `repeat(${columns}, minmax(0, 1fr))`, gridAutoRows: `${high}px` }}
          >
            {h.nodes.map((n) => (
              <Tile
                key={n.id}
                node={n}
                page={p}
                size="cell"
                label={n.title === n.name ? n.name.slice(h.cut) || n.name : n.title}
              />
            ))}
          </div>
        </section>
      ))}
    </div>
  );
}

// fitting returns the largest tile size at which count tiles fit, or else the smallest legible one.
function fitting(count: number, width: number, height: number): [Size, number] {
  const r = rem();
  const rows = (wide: number, gap: number) =>
    Math.ceil(count / Math.max(1, Math.floor((width + gap) / (wide * r + gap))));
  const high = Math.min(5, Math.max(3.5, (height / rows(10.6, 8) - 8) / r));
  const compact = count <= 60 ? "normal" : "small";
  if (width < 640) return [count <= 8 ? "large" : compact, 3.5];
  if (count <= 8) return ["row", high];
  const fitsLarge = rows(21, 12) * (5.6 * r + 12) <= height;
  if (fitsLarge) return ["large", high];
  const fitsNormal = rows(10.6, 8) * (3.5 * r + 8) <= height;
  return [fitsNormal ? "normal" : compact, high];
}

export function Wall({ nodes, page: p, size, high }: { nodes: MeshNode[]; page: Page; size: Size; high: number }) {
  const longest = Math.min(18, Math.max(...nodes.map((n) => p.label(n).length)) * 0.6 + 2.6);
  const styles: Partial<Record<Size, Record<string, string>>> = {
    small: { gridTemplateColumns: `repeat(auto-fill, minmax(min(${longest}rem, 100%), 1fr))` },
    normal: { gridAutoRows: `${high}rem` },
  };
  return (
    <div class={`wall ${size}`} style={styles[size] ?? {}}>
      {nodes.map((n) => (
        <Tile key={n.id} node={n} page={p} size={size} />
      ))}
    </div>
  );
}

export function Nodes({ page: p, arrange }: { page: Page; arrange: string }) {
  const [ref, w, h] = useSize();
  restart();
  const width = w - 32;
  const defaultsToHosts = !arrange && p.nodes.length > 60;
  const isByHost = arrange === "host" || defaultsToHosts;
  const put = (nodes: MeshNode[], wide: number, high: number, most: Size = "row"): ComponentChildren => {
    const hosts = isByHost ? hostsOf(nodes) : null;
    if (hosts) return <Hosts hosts={hosts} page={p} width={wide} height={high} />;
    let [size, tall] = fitting(nodes.length, wide, high);
    if (most !== "row" && size === "row") size = most;
    return <Wall nodes={nodes} page={p} size={size} high={tall} />;
  };
  let inside: ComponentChildren;
  if (w === 0) inside = null;
  else if (!p.nodes.length) inside = p.past || isLoading(p) ? null : <Start />;
  else if (p.mesh.parts > 1) inside = <Split page={p} width={width} height={h} put={put} />;
  else if (arrange === "group") inside = <Groups page={p} />;
  else inside = put(p.nodes, width, h - 30);
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: handles the arrow keys for the buttons inside
    <div class="pane" ref={ref} onKeyDown={walk}>
      {inside}
    </div>
  );
}

// Groups shows the members of each group, smallest group first, and then the nodes without a group.
function Groups({ page: p }: { page: Page }) {
  const names = [...new Set(p.nodes.flatMap((n) => n.groups))];
  const groups = names.map((name) => ({ name, members: p.nodes.filter((n) => n.groups.includes(name)) }));
  groups.sort((a, b) => a.members.length - b.members.length);
  const ungrouped = p.nodes.filter((n) => !n.groups.length);
  if (ungrouped.length) groups.push({ name: "No group", members: ungrouped });
  return (
    <>
      {groups.map(({ name, members }) => (
        <section class="group" key={name}>
          <h3>
            {name} <small>{members.length}</small>
          </h3>
          <Wall nodes={members} page={p} size={p.nodes.length > 60 ? "small" : "normal"} high={3.5} />
        </section>
      ))}
    </>
  );
}

function Split({
  page: p,
  width,
  height,
  put,
}: {
  page: Page;
  width: number;
  height: number;
  put: (n: MeshNode[], w: number, h: number, most?: Size) => ComponentChildren;
}) {
  const sides: MeshNode[][] = Array.from({ length: p.mesh.parts }, () => []);
  const others: MeshNode[] = [];
  for (const n of p.nodes) (sides[n.part] ?? others).push(n);
  const beside = width > 820 && sides.length === 2;
  const seen = others.filter((n) => n.is === "connected" || n.is === "quiet");
  const rest: [string, MeshNode[]][] = [
    [`${seen.length === 1 ? "Sees" : "See"} ${sides.length === 2 ? "both" : "all"} sides`, seen],
    ["Others", others.filter((n) => !seen.includes(n))],
  ];
  const below = rest.filter(([, list]) => list.length > 0);
  const share = (i: number) => Math.min(0.64, Math.max(0.36, (sides[i]?.length ?? 0) / p.nodes.length));
  return (
    <>
      <div
        class={`split ${beside ? "beside" : ""}`}
        style={beside ? { gridTemplateColumns: `${share(0)}fr auto ${share(1)}fr` } : {}}
      >
        {sides.map((side, i) => (
          <>
            {i > 0 && <div class="crack" aria-hidden="true" />}
            <section key={i}>
              <h3>
                {side.length === 1 ? "1 isolated node" : `${side.length} nodes that see each other`}
                <small>
                  {side.some((n) => n.id === p.mesh.self) ? "With the collector" : "Still reporting to the collector"}
                </small>
              </h3>
              {side.length > 0 &&
                put(side, beside ? (width - 56) * share(i) : width, height - 70 - 90 * below.length, "large")}
            </section>
          </>
        ))}
      </div>
      {below.map(([head, list]) => (
        <section class="group" key={head}>
          <h3>{head}</h3>
          {put(list, width, 0, "normal")}
        </section>
      ))}
    </>
  );
}

// isLoading reports whether the collector has not sent a view of the mesh yet.
const isLoading = (p: Page) => p.mesh.at === 0;

const Start = () => (
  <div class="start">
    <h2>Start a node</h2>
    <p>In another terminal, on this machine or any other on the network, run:</p>
    <pre>zyre chat</pre>
    <p>It shows up here within seconds.</p>
    <h2>Nothing shows up?</h2>
    <p>To find out why, run this on the missing machine:</p>
    <pre>zyre doctor</pre>
    <h2>Your own program</h2>
    <p>
      A Go program reports to this page once it calls <code>zrelog.Attach</code>.
    </p>
  </div>
);

// walk moves the focus between tiles by the arrow keys.
export function walk(e: KeyboardEvent) {
  const at = (e.target as HTMLElement).closest<HTMLElement>(".tile");
  const step = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: 0, ArrowDown: 0, Home: 0, End: 0 }[e.key];
  if (!at || step === undefined) return;
  e.preventDefault();
  const tiles = [...(e.currentTarget as HTMLElement).querySelectorAll<HTMLElement>(".tile")];
  const i = tiles.indexOf(at);
  let next = tiles[i + step];
  if (e.key === "Home") next = tiles[0];
  else if (e.key === "End") next = tiles[tiles.length - 1];
  else if (!step) {
    const from = at.getBoundingClientRect();
    const down = e.key === "ArrowDown";
    const far = (t: HTMLElement) => {
      const r = t.getBoundingClientRect();
      return Math.abs(r.top - from.top) * 10 + Math.abs(r.left - from.left);
    };
    next = tiles
      .filter((t) =>
        down ? t.getBoundingClientRect().top > from.top + 4 : t.getBoundingClientRect().top < from.top - 4,
      )
      .sort((a, b) => far(a) - far(b))[0];
  }
  if (!next) return;
  for (const t of tiles) t.tabIndex = t === next ? 0 : -1;
  next.focus();
}

export const tallies = (p: Page) =>
  (["connected", "quiet", "silent", "missing", "unknown"] as const)
    .map((is) => [is, p.nodes.filter((n) => n.is === is).length] as const)
    .filter(([is, n]) => n > 0 || is === "connected")
    .map(([is, n]) => (
      <span key={is} class={is}>
        <Sign of={is} />
        {n} {words[is]}
      </span>
    ));

export const lastHeard = (n: MeshNode) => (bad(n) && n.heard ? clock(n.heard) : "");
