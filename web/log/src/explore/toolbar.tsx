import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Page } from "../page";
import type { Filter } from "./filter";
import { allEvents, changeFilter, defaults, exclude, hasCustomRange, logLines, queryOf, ranges } from "./filter";
import { escaped } from "./highlight";
import { moveFocus } from "./keys";
import { CustomRange } from "./range";

type Option = [value: string, label: string];

const levels: Option[] = [
  ["", "All levels"],
  ["info", "Info and above"],
  ["warning", "Warning and above"],
  ["error", "Errors"],
];
const kinds: Option[] = [
  [logLines, "Log lines"],
  [allEvents, "Lines and events"],
];
const periods: Option[] = [...ranges.map(({ name, label }): Option => [name, label]), ["custom", "Custom range"]];

function peersLabel(peers: string[], page: Page): string {
  if (peers.length > 1) return `${peers.length} nodes`;
  const node = page.mesh.nodes.find(({ id }) => id === peers[0]);
  return node ? page.label(node) : (peers[0] ?? "");
}

// Toolbar edits the filters in the URL.
export function Toolbar({ filter, page }: { filter: Filter; page: Page }) {
  const isCustom = hasCustomRange(filter);
  const [isOpen, setOpen] = useState(false); // a phone shows only the text field until then
  const hasOtherRange = isCustom || filter.range !== defaults.range;
  const active = [
    filter.node,
    filter.level,
    filter.peer.length,
    filter.group,
    ...filter.not,
    filter.event !== logLines,
    hasOtherRange,
  ].filter(Boolean);
  const names = [...new Set(page.nodes.map((node) => node.name))];
  const setPeriod = (range: string) => {
    if (range === "custom") {
      const since = Number(queryOf(filter, page.live).since);
      changeFilter({ range: defaults.range, since, until: page.live });
    } else {
      changeFilter({ range, since: 0, until: 0 });
    }
  };
  return (
    <search class="filters">
      <Field name="text" label="Search the log" hint='Words, prefix*, "a phrase", key=value' value={filter.text} />
      <button type="button" class="btn disclose" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {active.length > 0 ? `Filters (${active.length})` : "Filters"}
      </button>
      <Field name="not" label="Exclude" hint="Exclude" value="" />
      <Field name="node" label="Node" hint="All nodes" value={filter.node} list="node-names" />
      <datalist id="node-names">
        {names.map((name) => (
          <option key={name} value={name} />
        ))}
      </datalist>
      <Choice label="Level" options={levels} value={filter.level} set={(level) => changeFilter({ level })} />
      <Choice label="Records" options={kinds} value={filter.event} set={(event) => changeFilter({ event })} />
      <Choice label="Time range" options={periods} value={isCustom ? "custom" : filter.range} set={setPeriod} />
      {filter.peer.length > 0 && <Chip label={`About ${peersLabel(filter.peer, page)}`} removal={{ peer: [] }} />}
      {filter.group && <Chip label={`Group ${filter.group}`} removal={{ group: "" }} />}
      {filter.not.map((text) => (
        <Chip key={text} label={`Not ${text}`} removal={{ not: filter.not.filter((other) => other !== text) }} />
      ))}
      {isCustom && <CustomRange filter={filter} />}
    </search>
  );
}

function Chip({ label, removal }: { label: string; removal: Partial<Filter> }) {
  return (
    <button type="button" class="chip" title="Remove this filter" onClick={() => changeFilter(removal)}>
      {escaped(label)} ×
    </button>
  );
}

interface FieldProps {
  name: "text" | "not" | "node";
  label: string;
  hint: string;
  value: string;
  list?: string; // ID of a datalist
}

// Field applies its text on Enter, on losing the focus, and when it is cleared. Half a word would match nothing.
function Field({ name, label, hint, value, list }: FieldProps) {
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => {
    if (input.current) input.current.value = value;
  }, [value]);
  const apply = () => {
    const typed = input.current?.value.trim() ?? value;
    if (typed === value || !input.current) return;
    if (name === "not") {
      input.current.value = ""; // Each exclusion becomes a chip.
      exclude(typed);
    } else {
      changeFilter({ [name]: typed });
    }
  };
  const applyIfEmpty = () => {
    if (input.current?.value === "") apply();
  };
  const handleKey = (event: KeyboardEvent) => {
    if (event.isComposing) return;
    if (event.key === "Enter") apply();
    if (event.key === "ArrowDown" && !list) {
      event.preventDefault();
      moveFocus(1);
    }
  };
  return (
    <input
      id={`log-${name}`}
      type="search"
      ref={input}
      list={list}
      aria-label={label}
      placeholder={hint}
      autocomplete="off"
      autocapitalize="off"
      spellcheck={false}
      onChange={apply}
      onInput={applyIfEmpty}
      onKeyDown={handleKey}
    />
  );
}

interface ChoiceProps {
  label: string;
  options: Option[];
  value: string; // a link may set one that is not among the options
  set(value: string): void;
}

function Choice({ label, options, value, set }: ChoiceProps) {
  const isListed = options.some(([option]) => option === value);
  return (
    <select aria-label={label} value={value} onChange={(event) => set(event.currentTarget.value)}>
      {options.map(([option, text]) => (
        <option key={option} value={option}>
          {text}
        </option>
      ))}
      {!isListed && <option value={value}>{value}</option>}
    </select>
  );
}
