// What the collector answers. Times are milliseconds since 1970 by the
// collector's clock, durations milliseconds.

export type State = "unknown" | "connected" | "quiet" | "silent" | "missing" | "left";

// Stretch is a time in one state; to is 0 while it lasts.
export interface Stretch {
  from: number;
  to: number;
  is: State;
}

export interface MeshNode {
  id: string; // 32 hex digits
  name: string;
  title: string; // the name for people
  member?: string; // the name that its key proves
  collector?: boolean;
  known: number; // nothing is known of its states before this
  status?: number; // when it reported rtt and queued
  is: State;
  since: number; // of this state
  connected?: number; // since when
  heard?: number; // about when, if it does not answer
  groups: string[];
  offers: string[]; // services, map/NAME and lease/NAME
  leads?: string[];
  reports: boolean;
  sees: number;
  seenBy: number;
  of: number; // nodes that could see it
  host?: string;
  address?: string;
  rtt?: number;
  rttMax?: number;
  queued?: number;
  part: number; // of a split mesh; -1: none
  past: Stretch[]; // in which it was not connected
}

export interface Verdict {
  state: State;
  sign: "ok" | "one" | "split" | "off";
  title: string;
  detail: string; // with times as {clock:MS} and {ago:MS}
  nodes: string[];
}

export interface Mesh {
  at: number;
  live: boolean;
  name: string;
  verdict: Verdict;
  nodes: MeshNode[];
  parts: number;
  row: number;
  lines: number;
  lost: number;
  observed: number; // how much of the last hour the collector has followed
  self?: string; // the ID of the collector
  stalled?: number; // since when the database has taken nothing
}

export interface Happening {
  id: number;
  at: number;
  last: number;
  kind: string;
  who: string;
  what: string;
  detail?: string;
  problem?: boolean;
  log?: boolean;
  nodes: string[];
  lines: number;
  events: string[];
}

export interface Entry {
  key: string;
  time: number;
  node: string;
  name: string;
  peer?: string;
  level: string;
  event: string;
  group?: string;
  text?: string;
  attrs?: Record<string, unknown>;
}

export interface About {
  first: number;
  entries: number;
  bytes: number;
  dropped: number;
}

export interface Health {
  from: number;
  to: number;
  mesh: Stretch[];
  marks: number[];
}

export interface Figures {
  from: number;
  step: number;
  rtt: (number | null)[];
  rttMax: (number | null)[];
  messages: (number | null)[];
  lost: number[];
  observed: number; // how much of this time the collector has followed
}

export interface Views {
  nodes: string[];
  views: string[]; // a letter for each node: 1 sees it, 0 does not, w gets no answer, - not known
}

export interface SharedMap {
  name: string;
  keys: number;
  more?: boolean;
  changed?: number;
  by?: string;
  behind?: string[]; // members that have missed the last change
}

export interface Shared {
  services: { service: string; node: string; calls: number; errors: number; average: number }[];
  maps: SharedMap[];
}

export async function get<T>(path: string, query: Record<string, string | number | null>): Promise<T> {
  const q = new URLSearchParams();
  for (const [name, value] of Object.entries(query))
    if (value) q.set(name, String(typeof value === "number" ? Math.round(value) : value));
  const res = await fetch(`api/v1/${path}?${q}`, { credentials: "same-origin" });
  if (!res.ok) throw new Error((await res.text()).trim() || res.statusText);
  return (await res.json()) as T;
}
