// Prepares the text and attributes of an entry for display.
import type { Entry } from "../api";

// The limits of a line until it is expanded.
const previewLines = 6;
const previewLength = 600;
const previewAttributes = 12;

export type Attribute = [name: string, value: string];

export interface Content {
  text: string;
  attributes: Attribute[];
}

export const isError = ([name]: Attribute) => /(^|\.)(err|error|exception)(\.|$)/i.test(name);
export const isMultiline = ([, value]: Attribute) => value.includes("\n");

// flatten joins the names of nested attributes with dots, as slog does for groups.
function flatten(name: string, value: unknown): Attribute[] {
  if (typeof value === "string") return [[name, value.trimEnd() || JSON.stringify(value)]];
  const isGroup = typeof value === "object" && value !== null && !Array.isArray(value);
  const members = isGroup ? Object.entries(value) : [];
  if (members.length === 0) return [[name, JSON.stringify(value)]];
  return members.flatMap(([member, inner]) => flatten(`${name}.${member}`, inner));
}

// rank puts errors first, and other attributes that need several lines last.
function rank(attribute: Attribute): number {
  if (isError(attribute)) return 0;
  return isMultiline(attribute) ? 2 : 1;
}

export function contentOf(entry: Entry): Content {
  const attributes = Object.entries(entry.attrs ?? {}).flatMap(([name, value]) => flatten(name, value));
  if (entry.group) attributes.unshift(["group", entry.group]);
  if (entry.peer) attributes.unshift(["peer", entry.peer.slice(0, 6)]);
  attributes.sort((a, b) => rank(a) - rank(b));
  return { text: entry.text?.trimEnd() ?? "", attributes };
}

function shorten(text: string): string {
  const start = text.slice(0, previewLength).split("\n", previewLines).join("\n");
  return start === text ? text : `${start} …`;
}

// previewOf returns the beginning of long content, or undefined if all of it fits.
export function previewOf({ text, attributes }: Content): Content | undefined {
  const texts = [text, ...attributes.map(([, value]) => value)];
  const fits = attributes.length <= previewAttributes && texts.every((each) => shorten(each) === each);
  if (fits) return undefined;
  return {
    text: shorten(text),
    attributes: attributes.slice(0, previewAttributes).map(([name, value]) => [name, shorten(value)]),
  };
}
