import type { Mesh, MeshNode } from "./api";

// Page is what the parts of the page share.
export interface Page {
  mesh: Mesh;
  nodes: MeshNode[]; // those that are shown, by name
  now: number; // the time that is shown
  live: number; // the present
  past: boolean;
  span: number; // of the time strip, in ms
  find: string;
  chosen: string; // the ID of a node, or empty
  choose(id: string): void;
  search(text: string): void;
  label(n: MeshNode): string;
}

export const bad = (n: MeshNode) => n.is === "silent" || n.is === "missing";

// owner names the member of a node that has another name.
export const owner = (n: MeshNode) => (n.member && n.member !== n.name ? `Member ${n.member}` : "");

// role says what a collector is there for.
export const role = (n: MeshNode, p: Page) =>
  !n.collector ? "" : n.id === p.mesh.self ? "Serves this page" : "A log collector";

// plain is text in lower case, with accents and widths stored in one way.
const plain = (s: string) => s.normalize("NFKC").toLowerCase();

export const fits = (n: MeshNode, text: string) =>
  [n.title, n.member ?? "", n.address ?? "", ...n.groups, ...n.offers].some((s) =>
    plain(s).includes(plain(text).trim()),
  );

// offering parts the services of a node from its groups: who offers one is in the group @NAME.
export const offering = (n: MeshNode): MeshNode => ({
  ...n,
  groups: n.groups.filter((g) => !g.startsWith("@")),
  offers: n.groups.filter((g) => g.startsWith("@")).map((g) => g.slice(1)),
});

// labels gives nodes of one name the first digits of their IDs.
export function labels(nodes: MeshNode[]): (n: MeshNode) => string {
  const names = new Map<string, number>();
  for (const n of nodes) names.set(n.title, (names.get(n.title) ?? 0) + 1);
  return (n) =>
    !n.name ? n.id.slice(0, 6) : (names.get(n.title) ?? 0) > 1 ? `${n.title} ${n.id.slice(0, 4)}` : n.title;
}

const natural = new Intl.Collator("en", { numeric: true });
export const byName = (a: MeshNode, b: MeshNode) => natural.compare(a.title, b.title) || (a.id < b.id ? -1 : 1);

// stored keeps a choice in the browser.
export function stored<T>(name: string, value?: T): T | undefined {
  try {
    if (value !== undefined) localStorage.setItem(name, JSON.stringify(value));
    const text = localStorage.getItem(name);
    return text ? (JSON.parse(text) as T) : undefined;
  } catch {
    return undefined; // the browser keeps nothing
  }
}
