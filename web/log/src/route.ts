// The URL's fragment holds the view and its parameters, as in #log?text=pump. Unlike a query, a fragment
// survives the redirect that exchanges ?token= for a cookie.
import { useLayoutEffect, useRef, useState } from "preact/hooks";

export interface Route {
  view: string;
  query: string;
}

export function currentRoute(): Route {
  const [view = "", ...rest] = location.hash.slice(1).split("?");
  return { view, query: rest.join("?") };
}

export const linkTo = ({ view, query }: Route) => (query ? `#${view}?${query}` : `#${view}`);

// navigate follows a link within the page, and adds it to the browser's history.
export function navigate(link: string): void {
  if (link === location.hash) return;
  history.pushState(null, "", link);
  window.dispatchEvent(new Event("hashchange"));
}

export function useRoute(): Route {
  const [route, setRoute] = useState(currentRoute);
  useLayoutEffect(() => {
    const update = () => setRoute(currentRoute());
    window.addEventListener("hashchange", update);
    return () => window.removeEventListener("hashchange", update);
  }, []);
  return route;
}

const addressDelay = 300; // browsers limit how often the address may change, as it would during a drag; in ms

function timeOf({ query }: Route): number | null {
  const at = new Date(Number(new URLSearchParams(query).get("at"))).getTime();
  return at > 0 && at <= 2 ** 43 ? at : null; // the collector accepts no later time
}

// useTimeShown returns the selected time, or null for the present. It is part of the address, as in
// #nodes?at=1767225600000, except in the log view, which has its own time range.
export function useTimeShown(route: Route): [number | null, (at: number | null) => void] {
  const [at, setAt] = useState(() => timeOf(route));
  useLayoutEffect(() => {
    if (route.view !== "log") setAt(timeOf(route));
  }, [route]);
  const timer = useRef(0);
  const show = (time: number | null) => {
    const next = time === null ? null : Math.round(time);
    const link = location.hash;
    setAt(next);
    window.clearTimeout(timer.current);
    timer.current = window.setTimeout(() => {
      const { view } = currentRoute();
      const hasNavigated = location.hash !== link; // the new address has its own time
      if (hasNavigated || view === "log") return;
      history.replaceState(null, "", linkTo({ view: view || "nodes", query: next === null ? "" : `at=${next}` }));
    }, addressDelay);
  };
  return [at, show];
}
