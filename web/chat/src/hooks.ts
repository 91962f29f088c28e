import { useEffect, useRef, useState } from "preact/hooks";
import { readSelection, type Selection } from "./picking";

export function useMedia(query: string): boolean {
  const [matches, setMatches] = useState(matchMedia(query).matches);
  useEffect(() => {
    const media = matchMedia(query);
    const update = () => setMatches(media.matches);
    media.addEventListener("change", update);
    return () => media.removeEventListener("change", update);
  }, [query]);
  return matches;
}

/** useDrop gives onDrop the files and folders that are dropped on the page, and reports whether some are above it. */
export function useDrop(onDrop: (selection: Selection) => void): boolean {
  const [isAbove, setAbove] = useState(false);
  useEffect(() => {
    const handle = (event: DragEvent) => {
      if (!event.dataTransfer?.types.includes("Files")) {
        return;
      }
      event.preventDefault();
      setAbove(event.type === "dragover" || event.relatedTarget !== null);
      if (event.type === "drop") {
        readSelection(event.dataTransfer).then(onDrop);
      }
    };
    const listening = new AbortController();
    for (const type of ["dragover", "dragleave", "drop"] as const) {
      addEventListener(type, handle, { signal: listening.signal });
    }
    return () => listening.abort();
  }, [onDrop]);
  return isAbove;
}

/** swipeDistance is how far a finger must move, in pixels. */
const swipeDistance = 60;

/** useSwipe returns the handlers for an element in which a swipe to the right calls onSwipe. */
export function useSwipe(onSwipe: () => void) {
  const start = useRef<Touch | undefined>(undefined);
  return {
    onTouchStart({ touches, target }: TouchEvent) {
      const isZoomed = (visualViewport?.scale ?? 1) > 1;
      const hasOwnGestures = (target as Element).closest("textarea, dialog, pre") !== null;
      start.current = touches.length === 1 && !isZoomed && !hasOwnGestures ? touches[0] : undefined;
    },
    onTouchEnd({ changedTouches }: TouchEvent) {
      const end = changedTouches[0];
      if (!start.current || !end || getSelection()?.type === "Range") {
        return;
      }
      const right = end.clientX - start.current.clientX;
      if (right > swipeDistance && right > 2 * Math.abs(end.clientY - start.current.clientY)) {
        onSwipe();
      }
    },
  };
}
