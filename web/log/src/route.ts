// The URL's fragment holds the view and its parameters, as in #log?text=pump. Unlike a query, a fragment
// survives the redirect that exchanges ?token= for a cookie.
import { useLayoutEffect, useState } from "preact/hooks";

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
