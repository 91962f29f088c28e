import { useMemo } from "preact/hooks";
import type { Page } from "../page";
import { Context } from "./context";
import { logLink, parseFilter } from "./filter";
import { moveFocus, useShortcuts } from "./keys";
import { parseAnchor } from "./links";
import { Results } from "./results";
import { Toolbar } from "./toolbar";

// Explore is the log view. query contains its parameters from the URL.
export function Explore({ query, page }: { query: string; page: Page }) {
  const search = logLink(parseFilter(query)); // stays the same when a line's context is opened
  const filter = useMemo(() => parseFilter(query), [search]);
  const anchor = parseAnchor(query);
  useShortcuts({
    "/": () => document.getElementById("log-text")?.focus(),
    ArrowDown: () => moveFocus(1),
    ArrowUp: () => moveFocus(-1),
  });
  return (
    <div class="explore">
      <Toolbar filter={filter} page={page} />
      <Results key={search} filter={filter} now={page.live} />
      {anchor && <Context filter={filter} anchor={anchor} />}
    </div>
  );
}
