// Keyboard shortcuts of the log view.
import { useLayoutEffect, useRef } from "preact/hooks";

// useShortcuts calls an action when its key is pressed outside a form field.
export function useShortcuts(actions: Record<string, () => void>): void {
  const latest = useRef(actions);
  latest.current = actions;
  useLayoutEffect(() => {
    const handle = (event: KeyboardEvent) => {
      const isTyping = event.target instanceof HTMLInputElement || event.target instanceof HTMLSelectElement;
      const hasModifier = event.ctrlKey || event.metaKey || event.altKey;
      const action = latest.current[event.key];
      if (!action || isTyping || hasModifier) return;
      event.preventDefault();
      action();
    };
    document.addEventListener("keydown", handle);
    return () => document.removeEventListener("keydown", handle);
  }, []);
}

// moveFocus focuses the next or previous line or paging button of the topmost list. Without a focused line,
// it starts at the first visible one.
export function moveFocus(step: 1 | -1): void {
  const list = (document.querySelector("dialog") ?? document).querySelector(".entries");
  if (!list) return;
  const stops = [...list.querySelectorAll<HTMLElement>(".around, .pager > button")];
  const current = stops.findIndex((stop) => stop.parentElement?.contains(document.activeElement));
  const { top } = list.getBoundingClientRect();
  const next = current < 0 ? stops.find((stop) => stop.getBoundingClientRect().top >= top) : stops[current + step];
  next?.focus({ preventScroll: true });
  next?.parentElement?.scrollIntoView({ block: "nearest" });
}
