// Finds code blocks, links and mentions in the text of a message. Nothing here produces HTML.
import { LinkifyIt } from "linkify-it";

/** A Part is a piece of a text. isMatch tells whether it is what was searched for, or the text in between. */
export type Part = { text: string; isMatch: boolean };

/** codeBlock matches Markdown's fenced block, with an optional language. An unclosed block runs to the end. */
const codeBlock = /(?:^|\n) *```[\w+#.-]* *\n([\s\S]*?)(?:(?:\n *)?``` *(?=\n|$)|$)|```([^`\n]+)```/g;

/** splitCode splits a text into prose and the contents of code blocks. */
export function splitCode(text: string): Part[] {
  const parts: Part[] = [];
  let end = 0;
  const addProse = (prose: string) => parts.push({ text: end > 0 ? prose.replace(/^\n/, "") : prose, isMatch: false });
  for (const match of text.matchAll(codeBlock)) {
    addProse(text.slice(end, match.index));
    parts.push({ text: match[1] ?? match[2] ?? "", isMatch: true });
    end = match.index + match[0].length;
  }
  addProse(text.slice(end));
  return parts.filter((part) => part.isMatch || part.text !== "");
}

const linkify = new LinkifyIt();

/**
 * splitLinks splits a text into prose and web addresses. The library decides where an address ends. We find
 * its start ourselves, because Japanese and Chinese put no space before it.
 */
export function splitLinks(text: string): Part[] {
  const parts: Part[] = [];
  let end = 0;
  for (const { index, 0: scheme } of text.matchAll(/\bhttps?:/gi)) {
    const length = index < end ? 0 : linkify.testSchemaAt(text, scheme, index + scheme.length);
    if (length > 0) {
      parts.push({ text: text.slice(end, index), isMatch: false });
      end = index + scheme.length + length;
      parts.push({ text: text.slice(index, end), isMatch: true });
    }
  }
  return [...parts, { text: text.slice(end), isMatch: false }];
}

/** wordCharacter matches what continues a word. Scripts that attach words to a name, as in Kimさん, do not. */
const wordCharacter = String.raw`(?![\p{scx=Han}\p{scx=Hira}\p{scx=Kana}\p{sc=Hang}\p{sc=Thai}])[\p{L}\p{N}]`;

/**
 * mentionOf returns a pattern for a name or @all as a whole word, like talk.Mentions in Go. Its groups are the
 * character before the name, and the name.
 */
export function mentionOf(name: string): RegExp {
  const literal = name.replace(/[\\^$.*+?()[\]{}|/]/g, "\\$&");
  return new RegExp(`(^|(?!${wordCharacter}|@)[^])(@?${literal}|@all)(?!${wordCharacter})`, "iu");
}
