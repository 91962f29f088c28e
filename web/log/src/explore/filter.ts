// The filters of the log view, and their forms in the page's URL and in a request.
import type { Query } from "../api";
import { encodeQuery } from "../api";
import { currentRoute, linkTo, navigate } from "../route";

const minute = 60_000;
const hour = 60 * minute;
const day = 24 * hour;

export const ranges = [
  { name: "15m", label: "Last 15 minutes", length: 15 * minute },
  { name: "1h", label: "Last hour", length: hour },
  { name: "24h", label: "Last 24 hours", length: day },
  { name: "7d", label: "Last 7 days", length: 7 * day },
  { name: "30d", label: "Last 30 days", length: 30 * day },
  { name: "all", label: "Whole log", length: Infinity },
];

// Values of Filter.event. Log lines include the gaps, so that a reader sees where lines were lost.
export const logLines = "TEXT,GAP";
export const allEvents = "all";

export interface Filter {
  text: string;
  not: string[]; // searches whose matches are left out
  level: string; // the least severe level to show
  node: string; // a name or an ID prefix
  peer: string[]; // the nodes that the records are about
  group: string;
  event: string; // event types separated by commas, or allEvents
  range: string; // the name of a range, which applies unless since or until is set
  since: number; // Unix milliseconds, or 0
  until: number;
}

export const defaults: Filter = {
  text: "",
  not: [],
  level: "",
  node: "",
  peer: [],
  group: "",
  event: logLines,
  range: "1h",
  since: 0,
  until: 0,
};

export const wholeLog = { range: "all", since: 0, until: 0 };

export const hasCustomRange = (filter: Filter) => filter.since > 0 || filter.until > 0;

export const rangeNamed = (name: string | null) => ranges.find((range) => range.name === name);

// parseTime returns 0 for anything but a valid time.
const parseTime = (text: string | null) => Math.max(0, new Date(Number(text)).getTime() || 0);

export function parseFilter(query: string): Filter {
  const params = new URLSearchParams(query);
  return {
    text: params.get("text") ?? "",
    not: params.getAll("not").filter(Boolean),
    level: params.get("level")?.toLowerCase() ?? "",
    node: params.get("node") ?? "",
    peer: params.getAll("peer"),
    group: params.get("group") ?? "",
    event: params.get("event") || defaults.event,
    range: rangeNamed(params.get("range"))?.name ?? defaults.range,
    since: parseTime(params.get("since")),
    until: parseTime(params.get("until")),
  };
}

// logLink returns a link to the log view. It omits the filters that have their default value.
export function logLink(filter: Partial<Filter>, extra: Record<string, string> = {}): string {
  const changed = Object.entries(filter).filter(([name, value]) => value !== defaults[name as keyof Filter]);
  const query = encodeQuery({ ...Object.fromEntries(changed), ...extra });
  return linkTo({ view: "log", query });
}

// changeFilter changes some filters of the current view.
export function changeFilter(change: Partial<Filter>): void {
  navigate(logLink({ ...parseFilter(currentRoute().query), ...change }));
}

// exclude leaves the matches of a search out of the current view.
export function exclude(text: string): void {
  const { not } = parseFilter(currentRoute().query);
  if (!not.includes(text)) changeFilter({ not: [...not, text] });
}

// queryOf returns the parameters of a request for entries. now is the collector's time.
export function queryOf(filter: Filter, now: number): Query {
  const { range, since, event, ...rest } = filter;
  const length = rangeNamed(range)?.length ?? Infinity;
  return {
    ...rest,
    since: hasCustomRange(filter) ? since : Math.max(0, now - length),
    event: event === allEvents ? "" : event,
  };
}
