// Links from a summary to its records, and from a record to its surroundings.
import type { Entry, Happening } from "../api";
import type { Page } from "../page";
import type { Filter } from "./filter";
import { allEvents, logLink, wholeLog } from "./filter";

// A row's times are on the collector's clock and its records' on their node's, and reports precede the
// conclusion that is drawn from them. These margins, in ms, allow for both.
const marginBefore = 15_000;
const marginAfter = 5000;

const maxRowNodes = 50; // the server lists no more of a row's nodes
const maxWords = 24; // the store accepts 32, and may split some of ours

// commonWords returns words that all lines of a row contain. Merged lines differ only in their digits.
function commonWords(row: Happening): string {
  const words = row.what.match(/[\p{L}\p{N}][\p{L}\p{N}\p{M}\p{Cf}]*/gu) ?? [];
  const common = words.filter((word) => row.lines === 1 || !/\d/.test(word));
  return common.slice(0, maxWords).join(" ");
}

// recordsLink returns a link to the records that a row of "What happened" combines.
export function recordsLink(row: Happening): string {
  const period = { since: row.at - marginBefore, until: row.last + marginAfter };
  const node = row.nodes[0] ?? "";
  if (row.log) return logLink({ text: commonWords(row), level: row.problem ? "warning" : "", node, ...period });
  const event = row.events.join(",");
  if (row.kind === "gap") return logLink({ event, node, ...period });
  if (row.kind === "paused") return logLink({ event, text: "paused", ...period });
  const listsAllSubjects = row.kind !== "split" && row.nodes.length < maxRowNodes;
  return logLink({ event, peer: listsAllSubjects ? row.nodes : [], ...period });
}

// searchLink continues the page's search in the whole log. That search also matches the names of nodes, and
// treats a last word of at least three letters as a prefix.
export function searchLink(page: Page, onlyProblems: boolean): string {
  const text = page.find.trim();
  const isName = page.mesh.nodes.some((node) => node.name === text);
  const subject = isName ? { node: text } : { text: text.replace(/[\p{L}\p{N}]{3}$/u, "$&*") };
  const level = onlyProblems ? "warning" : "";
  return logLink({ ...subject, level, event: allEvents, ...wholeLog, until: page.past ? page.now : 0 });
}

// Anchor identifies the line whose context is open.
export interface Anchor {
  around: string; // its key
  of: string; // its node
  scope: string; // "all" includes the lines of other nodes
}

export function parseAnchor(query: string): Anchor | undefined {
  const params = new URLSearchParams(query);
  const around = params.get("around");
  if (!around) return undefined;
  return { around, of: params.get("of") ?? "", scope: params.get("scope") ?? "" };
}

export const anchorOf = (entry: Entry): Anchor => ({ around: entry.key, of: entry.name || entry.node, scope: "" });

export const contextLink = (filter: Filter, anchor: Anchor) => logLink(filter, { ...anchor });
