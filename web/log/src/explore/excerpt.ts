// Loads consecutive entries from the collector.
import type { Entry, Query } from "../api";
import { get } from "../api";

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
  hint?: string; // the search looks like another tool's syntax
}

// keepDigits keeps a large integer, such as a trace ID, as text, because a number would round it.
function keepDigits(_name: string, value: unknown, context?: { source?: string }): unknown {
  const isRounded = Number.isInteger(value) && !Number.isSafeInteger(value);
  return isRounded ? (context?.source ?? value) : value;
}

const getEntries = (query: Query, signal: AbortSignal) =>
  get<{ entries: Entry[]; more: boolean; hint?: string }>(
    "entries",
    { limit: pageSize, ...query },
    { signal, reviver: keepDigits },
  );

export async function loadNewest(query: Query, signal: AbortSignal): Promise<Excerpt> {
  const { entries, more, hint } = await getEntries(query, signal);
  return { query, entries, older: more, newer: false, hint };
}

// loadAround loads the entry with a key, and its neighbors.
export async function loadAround(query: Query, key: string, signal: AbortSignal): Promise<Excerpt> {
  const newer = await getEntries({ ...query, after: key, limit: contextSize }, signal);
  // Both cursors are exclusive, so the entry itself is reached from its successor.
  const before = newer.entries.at(-1)?.key ?? "";
  const older = await getEntries({ ...query, before, limit: contextSize + 1 }, signal);
  return { query, entries: [...newer.entries, ...older.entries], older: older.more, newer: newer.more };
}

// extend adds a page to one end of an excerpt.
export async function extend(excerpt: Excerpt, direction: Direction, signal: AbortSignal): Promise<Excerpt> {
  const { query, entries } = excerpt;
  if (direction === "older") {
    const page = await getEntries({ ...query, before: entries.at(-1)?.key ?? "" }, signal);
    const all = [...entries, ...page.entries];
    const newer = excerpt.newer || all.length > maxEntries;
    return { query, entries: all.slice(-maxEntries), older: page.more, newer };
  }
  const page = await getEntries({ ...query, after: entries[0]?.key ?? "" }, signal);
  const all = [...page.entries, ...entries];
  const older = excerpt.older || all.length > maxEntries;
  return { query, entries: all.slice(0, maxEntries), older, newer: page.more };
}
