// Builds the search for an attribute that the user has clicked.
import type { Filter } from "./filter";

const maxValueWords = 12; // the store accepts 32 in a whole search

// indexed writes a fraction as Go does, which uses an exponent sooner than JavaScript.
function indexed(value: number): string {
  const isPlain = Number.isInteger(value) || (Math.abs(value) >= 1e-4 && Math.abs(value) < 1e6);
  return isPlain ? String(value) : value.toExponential().replace(/(?<=e[+-])\d$/, "0$&");
}

// valueSearch returns the start of a value as a word or a phrase. An empty result matches any value.
function valueSearch(value: unknown): string {
  if (Array.isArray(value)) return valueSearch(value[0]);
  if (typeof value === "object" || value === undefined) return "";
  const text = typeof value === "number" ? indexed(value) : String(value);
  const excess = [...text.matchAll(/[\p{L}\p{N}][\p{L}\p{N}\p{M}\p{Cf}]*/gu)][maxValueWords];
  const start = text
    .slice(0, excess?.index)
    .replace(/["*\\\s]+/g, " ")
    .trim();
  return /^[\w.:/@-]*$/.test(start) ? start : `"${start}"`;
}

export function pairSearch(name: string, value: unknown): string {
  const key = /^\w[\w.-]*$/.test(name) ? name : `"${name}"`;
  return `${key}=${valueSearch(value)}`;
}

// narrowed applies a change to a filter. It adds to the search instead of replacing it.
export function narrowed(filter: Filter, { text = "", ...rest }: Partial<Filter>): Filter {
  const isPresent = ` ${filter.text} `.includes(` ${text} `);
  return { ...filter, ...rest, text: isPresent ? filter.text : `${filter.text} ${text}`.trim() };
}
