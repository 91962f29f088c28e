// Completion of @names in the composer.
import { useLayoutEffect, useState } from "preact/hooks";
import type { Who } from "./api";
import { Icon } from "./icon";
import { Avatar, Name, Note } from "./who";
import { matchesName } from "./words";

const maxPeople = 4;

/** typedMention matches an unfinished mention at the end of a text, but not an e-mail address or a path. */
const typedMention = /(?:^|[^\w@/.+-])@([^\s@][^\n@]{0,40}|)$/u;

/** A Candidate is a name that can be mentioned. Only "all" has no person. */
export type Candidate = { name: string; who?: Who };

/** useCompletion suggests names for the mention before the caret. replace inserts one between two offsets. */
export function useCompletion(
  beforeCaret: string,
  candidates: Candidate[],
  replace: (text: string, start: number, end: number) => void,
) {
  const [choice, setChoice] = useState(0);
  const [closedAt, setClosedAt] = useState<string>();
  useLayoutEffect(() => {
    setChoice(0);
    setClosedAt((text) => (text === beforeCaret ? text : undefined));
  }, [beforeCaret]);
  const typed = closedAt === beforeCaret ? undefined : beforeCaret.match(typedMention)?.[1];
  const found = candidates.filter(({ name }) => typed !== undefined && matchesName(name, typed));
  const shown = found.filter(({ who }, i) => i < maxPeople || !who);
  const index = Math.min(choice, shown.length - 1);
  const active = shown[index];
  const accept = ({ name }: Candidate) => {
    const start = beforeCaret.lastIndexOf("@");
    setClosedAt(`${beforeCaret.slice(0, start)}@${name} `); // "Ann " is also the start of "Ann Lee"
    replace(`@${name} `, start, beforeCaret.length);
  };
  const move = (step: number) => setChoice((index + step + shown.length) % shown.length);

  /** handleKey reports whether the suggestions have used a key. */
  const handleKey = (event: KeyboardEvent): boolean => {
    if (!active || event.altKey || event.ctrlKey || event.metaKey || event.shiftKey) {
      return false;
    }
    const actions: Record<string, (() => void) | undefined> = {
      ArrowDown: () => move(1),
      ArrowUp: () => move(-1),
      Escape: () => setClosedAt(beforeCaret),
      Tab: () => accept(active),
      Enter: active.name === typed ? undefined : () => accept(active), // after a complete name, Enter sends
    };
    actions[event.key]?.();
    return actions[event.key] !== undefined;
  };
  return {
    handleKey,
    list: active && <Suggestions shown={shown} active={active} onAccept={accept} />,
    attributes: active && { "aria-controls": "suggestions", "aria-activedescendant": `suggestion-${index}` },
  };
}

type Props = { shown: Candidate[]; active: Candidate; onAccept(candidate: Candidate): void };

function Suggestions({ shown, active, onAccept }: Props) {
  return (
    <div id="suggestions" class="suggestions" role="listbox" aria-label="People to mention">
      {shown.map((candidate, i) => (
        <button
          key={candidate.who?.conversation ?? ""}
          id={`suggestion-${i}`}
          type="button"
          class="entry"
          role="option"
          tabIndex={-1}
          aria-selected={candidate === active}
          onMouseDown={(event) => event.preventDefault()} // keeps the focus in the composer
          onClick={() => onAccept(candidate)}
        >
          {candidate.who ? <Avatar who={candidate.who} /> : <Icon name="bell" />}
          <span class="label">
            {candidate.who ? <Name who={candidate.who} /> : <span class="name">@all</span>}{" "}
            <small>{candidate.who ? <Note who={candidate.who} /> : "everyone in this room"}</small>
          </span>
        </button>
      ))}
    </div>
  );
}
