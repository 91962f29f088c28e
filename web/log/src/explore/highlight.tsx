import type { ComponentChildren } from "preact";
import { plain } from "../page";

const maxMarks = 20; // in one text

// highlight marks the words of text that a search contains. As in the store, word* matches a prefix.
export function highlight(text: string, search: string): ComponentChildren {
  const terms = plain(search).match(/[\p{L}\p{N}\p{M}]+\*?/gu);
  if (!terms) return text;
  const matches = (word: string) =>
    terms.some((term) => (term.endsWith("*") ? word.startsWith(term.slice(0, -1)) : word === term));
  const words = [...text.matchAll(/[\p{L}\p{N}\p{M}]+/gu)].filter(([word]) => matches(plain(word)));

  const parts: ComponentChildren[] = [];
  let end = 0;
  for (const { 0: word, index } of words.slice(0, maxMarks)) {
    parts.push(text.slice(end, index), <mark>{word}</mark>);
    end = index + word.length;
  }
  return [...parts, text.slice(end)];
}
