// Prepares the text and attributes of an entry for display.
import type { Entry } from "../api";
import type { Filter } from "./filter";
import { pairSearch } from "./search";

// The limits of a line until it is expanded.
const previewLines = 6;
const previewLength = 600;
const previewAttributes = 12;

const exceptionLine = /^[ |]*(Caused by: |panic: |[\w.$]*(Error|Exception)(:|$| \[))/;

// An attribute's selector is the filter that finds it.
export type Attribute = [name: string, value: string, selector: Partial<Filter>];

export interface Content {
  text: string;
  attributes: Attribute[];
}

export const isError = ([name]: Attribute) => /(^|\.)(err|error|exception)(\.|$)/i.test(name);
export const isMultiline = ([, value]: Attribute) => value.includes("\n");

// flatten joins the names of nested attributes with dots, as slog does for groups.
function flatten(name: string, value: unknown): Attribute[] {
  const selector = { text: pairSearch(name, value) };
  if (typeof value === "string") return [[name, value.trimEnd() || JSON.stringify(value), selector]];
  const isGroup = typeof value === "object" && value !== null && !Array.isArray(value);
  const members = isGroup ? Object.entries(value) : [];
  if (members.length === 0) return [[name, JSON.stringify(value), selector]];
  return members.flatMap(([member, inner]) => flatten(`${name}.${member}`, inner));
}

// rank puts errors first, and other attributes that need several lines last.
function rank(attribute: Attribute): number {
  if (isError(attribute)) return 0;
  return isMultiline(attribute) ? 2 : 1;
}

export function contentOf(entry: Entry): Content {
  const attributes = Object.entries(entry.attrs ?? {}).flatMap(([name, value]) => flatten(name, value));
  if (entry.group) attributes.unshift(["group", entry.group, { group: entry.group }]);
  if (entry.peer) attributes.unshift(["peer", entry.peer.slice(0, 6), { peer: [entry.peer] }]);
  attributes.sort((a, b) => rank(a) - rank(b));
  return { text: entry.text?.trimEnd() ?? "", attributes };
}

// exceptionOf returns the line with the last exception of a stack trace, or "". Python prints it after the frames,
// and Java prints the root cause last.
function exceptionOf(text: string): string {
  const lines = text.split("\n");
  const lastFrame = lines.findLastIndex((line) => line.startsWith('  File "'));
  const afterFrames = lastFrame < 0 ? undefined : lines.slice(lastFrame).find((line) => /^\S/.test(line));
  return afterFrames ?? lines.findLast((line) => exceptionLine.test(line)) ?? "";
}

function shorten(text: string): string {
  const start = text.slice(0, previewLength).split("\n", previewLines).join("\n");
  if (start === text) return text;
  const exception = exceptionOf(text).slice(0, previewLength);
  return `\n${start}`.includes(`\n${exception}`) ? `${start} …` : `${start} …\n${exception}`;
}

// previewOf returns the beginning of long content, or undefined if all of it fits.
export function previewOf({ text, attributes }: Content): Content | undefined {
  const texts = [text, ...attributes.map(([, value]) => value)];
  const fits = attributes.length <= previewAttributes && texts.every((each) => shorten(each) === each);
  if (fits) return undefined;
  return {
    text: shorten(text),
    attributes: attributes
      .slice(0, previewAttributes)
      .map(([name, value, selector]) => [name, shorten(value), selector]),
  };
}
