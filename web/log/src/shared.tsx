import type { MeshNode, Shared, SharedMap } from "./api";
import { get } from "./api";
import { useAsked } from "./hooks";
import { restart, Wall, walk } from "./nodes";
import type { Page } from "./page";
import { count, glue, plural, when } from "./words";

// Providers are derived from group membership, which the log records for any time. Call statistics
// are fetched only while this view is open.
const kinds = [
  ["", "Services", "calls that nodes can serve"],
  ["map/", "Shared maps", "replicated to every member"],
  ["lease/", "Leases", "the voters of each lease"],
] as const;

export function Offers({ page: p }: { page: Page }) {
  const told = useAsked<Shared>(p.past ? null : `${Math.floor(p.live / 5000)}`, () => get("shared", {}));
  restart();
  const names = [...new Set(p.nodes.flatMap((n) => n.offers))].sort();
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: handles the arrow keys for the buttons inside
    <div class="pane" onKeyDown={walk}>
      {kinds.map(([prefix, title, says]) => {
        const own = names.filter((n) => (n.includes("/") ? prefix && n.startsWith(prefix) : !prefix));
        return (
          own.length > 0 && (
            <section class="group" key={title}>
              <h3>
                {title} <small>{says}</small>
              </h3>
              <div class="hosts">
                {own.map((name) => {
                  const nodes = p.nodes.filter((n) => n.offers.includes(name));
                  const map = prefix === "map/" ? told?.maps.find((m) => prefix + m.name === name) : undefined;
                  const note = map ? changed(map, nodes, p) : prefix ? "" : figures(name, nodes, told);
                  return (
                    <section key={name} aria-label={name}>
                      <h3>
                        {name.slice(prefix.length)}
                        <small>
                          {map
                            ? `${count(map.keys)}${map.more ? " keys or more" : map.keys === 1 ? " key" : " keys"}`
                            : plural(nodes.length, "node")}
                        </small>
                      </h3>
                      <div>
                        {nodes.length > most && nodes.length === p.nodes.length ? (
                          <p>Every node</p>
                        ) : (
                          <Wall nodes={nodes.slice(0, most)} page={p} size="small" high={0} />
                        )}
                        {nodes.length > most && nodes.length < p.nodes.length && (
                          <p class="note">{`and ${nodes.length - most} more`}</p>
                        )}
                        {note && <p class={`note ${map?.behind ? "quiet" : ""}`}>{glue(note)}</p>}
                      </div>
                    </section>
                  );
                })}
              </div>
            </section>
          )
        );
      })}
    </div>
  );
}

const most = 24; // nodes that are listed

function figures(name: string, nodes: MeshNode[], told?: Shared): string {
  const all = told?.services.filter((s) => s.service === name) ?? [];
  const calls = all.reduce((sum, s) => sum + s.calls, 0);
  const errors = all.reduce((sum, s) => sum + s.errors, 0);
  const took = all.reduce((sum, s) => sum + s.average * s.calls, 0) / calls;
  const alone = nodes.length === 1 ? "No other node offers it." : "";
  if (!all.length) return alone;
  if (!calls) return `Not called yet. ${alone}`;
  return `${plural(calls, "call")}${errors ? `, ${count(errors)} failed` : ""}, ${took < 10 ? took.toFixed(1) : Math.round(took)} ms on average. ${alone}`;
}

function changed(m: SharedMap, nodes: MeshNode[], p: Page): string {
  const by = p.nodes.find((n) => n.id === m.by);
  const last = m.changed ? `Last change ${when(m.changed, p.live)}${by ? `, by ${p.label(by)}` : ""}.` : "Empty.";
  const behind = nodes.filter((n) => m.behind?.includes(n.id));
  return behind.length
    ? `${last} ${behind.slice(0, 4).map(p.label).join(", ")}${behind.length > 4 ? ` and ${behind.length - 4} more` : ""} ${behind.length === 1 ? "has" : "have"} missed it.`
    : last;
}
