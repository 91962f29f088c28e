// Loads consecutive entries from the collector.
import type { Damage, Entry, Query, Stop } from "../api";
import { get } from "../api";
import { overlap, refreshTimeout, spanning, stepTimeout } from "../progress";

export const pageSize = 200;
const contextSize = 50; // entries on each side of a line
const maxEntries = 1000; // beyond this, paging drops entries at the other end

export type Direction = "older" | "newer";

// Excerpt is a part of a query's result, without holes.
export interface Excerpt {
  query: Query;
  entries: Entry[]; // newest first
  older: boolean; // there are more entries in this direction
  newer: boolean;
  stop?: Stop; // the search for older entries is unfinished
  wanted?: number; // how many more of them it is to find
  damaged?: Damage;
  hint?: string; // the search looks like another tool's syntax
  asOf?: number; // the collector's time when the newest entries were requested
}

// A Page is one response.
interface Page {
  entries: Entry[];
  more: boolean;
  stop?: Stop;
  damaged?: Damage;
  hint?: string;
}

// keepDigits keeps a large integer, such as a trace ID, as text, because a number would round it.
function keepDigits(_name: string, value: unknown, context?: { source?: string }): unknown {
  const isRounded = Number.isInteger(value) && !Number.isSafeInteger(value);
  return isRounded ? (context?.source ?? value) : value;
}

const getEntries = (query: Query, signal: AbortSignal) =>
  get<Page>("entries", { limit: pageSize, ...query }, { signal, reviver: keepDigits });

// loadOlder searches for the entries before those of an excerpt, for a limited time.
export function loadOlder(excerpt: Excerpt, signal: AbortSignal, timeout = stepTimeout): Promise<Page> {
  const before = excerpt.stop?.key ?? excerpt.entries.at(-1)?.key ?? "";
  return getEntries({ ...excerpt.query, before, limit: excerpt.wanted ?? pageSize, timeout }, signal);
}

// withOlder adds the result of loadOlder to an excerpt.
export function withOlder(excerpt: Excerpt, page: Page): Excerpt {
  const all = [...excerpt.entries, ...page.entries];
  const wanted = (excerpt.wanted ?? pageSize) - page.entries.length;
  const isUnfinished = page.stop && wanted > 0;
  return {
    ...excerpt,
    entries: all.slice(-maxEntries),
    older: page.more,
    newer: excerpt.newer || all.length > maxEntries,
    stop: isUnfinished ? page.stop : undefined,
    wanted: isUnfinished ? wanted : undefined,
    damaged: spanning(excerpt.damaged, page.damaged),
    hint: page.hint,
  };
}

// loadNewest briefly searches the newest records. If there is an earlier result, it goes on until it has searched
// all that have arrived since. now is the collector's time.
export async function loadNewest(
  query: Query,
  now: number,
  earlier: Excerpt | undefined,
  signal: AbortSignal,
): Promise<Excerpt> {
  let fresh: Excerpt = { query, entries: [], older: true, newer: false, asOf: now };
  fresh = withOlder(fresh, await loadOlder(fresh, signal, refreshTimeout));
  while (earlier?.asOf && fresh.stop && fresh.stop.time > earlier.asOf - overlap) {
    fresh = withOlder(fresh, await loadOlder(fresh, signal));
  }
  return fresh;
}

// refreshed completes the result of loadNewest with what an earlier search has found further back.
export function refreshed(earlier: Excerpt | undefined, fresh: Excerpt): Excerpt {
  const { stop } = fresh;
  if (!earlier || !stop || (earlier.stop && earlier.stop.time >= stop.time)) return fresh;
  const known = new Set(fresh.entries.map((entry) => entry.key));
  const inRange = earlier.entries.filter((entry) => entry.time >= Number(fresh.query.since));
  const kept = inRange.filter((entry) => entry.time <= stop.time && !known.has(entry.key));
  const room = pageSize - fresh.entries.length;
  const reachesStart = inRange.length < earlier.entries.length;
  return withOlder(fresh, {
    entries: kept.slice(0, room),
    more: kept.length > room || (earlier.older && !reachesStart),
    stop: reachesStart ? undefined : earlier.stop,
    damaged: earlier.damaged,
    hint: fresh.hint,
  });
}

// loadAround loads the entry with a key, and its neighbors.
export async function loadAround(query: Query, key: string, signal: AbortSignal): Promise<Excerpt> {
  const newer = await getEntries({ ...query, after: key, limit: contextSize }, signal);
  // Both cursors are exclusive, so the entry itself is reached from its successor.
  const before = newer.entries.at(-1)?.key ?? "";
  const older = await getEntries({ ...query, before, limit: contextSize + 1 }, signal);
  const damaged = spanning(newer.damaged, older.damaged);
  return { query, entries: [...newer.entries, ...older.entries], older: older.more, newer: newer.more, damaged };
}

// extend adds a page to one end of an excerpt.
export async function extend(excerpt: Excerpt, direction: Direction, signal: AbortSignal): Promise<Excerpt> {
  if (direction === "older") return withOlder(excerpt, await loadOlder(excerpt, signal));
  const { query, entries } = excerpt;
  const page = await getEntries({ ...query, after: entries[0]?.key ?? "" }, signal);
  const all = [...page.entries, ...entries];
  const damaged = spanning(excerpt.damaged, page.damaged);
  if (all.length <= maxEntries) return { ...excerpt, entries: all, newer: page.more, damaged };
  return { query, entries: all.slice(0, maxEntries), older: true, newer: page.more, damaged };
}
