import type { ComponentChildren } from "preact";
import { plain } from "../page";

const maxMarks = 20; // in one text

// escaped shows the invisible characters that would reorder a line as escapes.
export function escaped(text: string): string {
  const asEscape = (character: string) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return text.replace(/[\p{Bidi_Control}\u0085\u2029]/gu, asEscape);
}

// highlight marks the words of text that a search contains. As in the store, word* matches a prefix.
export function highlight(text: string, search: string): ComponentChildren {
  const terms = plain(search).match(/[\p{L}\p{N}\p{M}]+\*?/gu);
  if (!terms) return escaped(text);
  const matches = (word: string) =>
    terms.some((term) => (term.endsWith("*") ? word.startsWith(term.slice(0, -1)) : word === term));
  const words = [...text.matchAll(/[\p{L}\p{N}\p{M}]+/gu)].filter(([word]) => matches(plain(word)));

  const parts: ComponentChildren[] = [];
  let end = 0;
  for (const { 0: word, index } of words.slice(0, maxMarks)) {
    parts.push(escaped(text.slice(end, index)), <mark>{word}</mark>);
    end = index + word.length;
  }
  return [...parts, escaped(text.slice(end))];
}
