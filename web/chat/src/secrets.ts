// Recognizes zyre's own keys by their names, which is all that a browser knows about a file's origin.
import type { Picked } from "./picking";
import { escaped } from "./words";

/** matcher converts a pattern in which * stands for any text. */
function matcher(pattern: string): RegExp {
  const literals = pattern.split("*").map((text) => text.replace(/[\\^$.+?()[\]{}|]/g, "\\$&"));
  return new RegExp(`^${literals.join(".*")}$`, "i");
}

/** secretWarning returns a warning if the name of a file matches one of the server's patterns. */
export function secretWarning(files: Picked[], patterns: string[]): string | undefined {
  const matchers = patterns.map(matcher);
  const [first, ...others] = files.filter(({ file }) => matchers.some((secret) => secret.test(file.name)));
  if (!first) {
    return undefined;
  }
  const subject =
    others.length > 0 ? `${escaped(first.path)} and ${others.length} more are` : `${escaped(first.path)} is`;
  return `${subject} named like a key or another secret of zyre. Whoever gets a key can act as its owner.`;
}
