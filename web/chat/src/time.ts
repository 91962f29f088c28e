// The formats are made once, because making one costs more than drawing a message.
const clockFormat = new Intl.DateTimeFormat(undefined, { timeStyle: "short" });
const dayFormat = new Intl.DateTimeFormat("en", { weekday: "long", month: "long", day: "numeric" });

/** longestRest limits the pause after drawing, in milliseconds. */
const longestRest = 500;

export const pause = (milliseconds: number) => new Promise((resolve) => setTimeout(resolve, milliseconds));

/**
 * throttled returns a function that calls draw immediately, and then pauses for as long as drawing took. Calls during the
 * pause are coalesced, so a slow phone stays responsive during a flood.
 */
export function throttled(draw: () => void): () => void {
  let isBusy = false;
  let isWanted = false;
  return async () => {
    isWanted = true;
    if (isBusy) {
      return;
    }
    isBusy = true;
    while (isWanted) {
      const start = performance.now();
      isWanted = false;
      draw();
      await pause(0); // Preact draws before this ends
      await pause(Math.min(performance.now() - start, longestRest));
    }
    isBusy = false;
  };
}

export const clock = (time: number) => clockFormat.format(time);

const midnight = (time: number) => new Date(time).setHours(0, 0, 0, 0);

export const isSameDay = (a: number, b: number) => midnight(a) === midnight(b);

export function day(time: number): string {
  const now = new Date();
  if (isSameDay(time, now.getTime())) {
    return "Today";
  }
  return isSameDay(time, now.setDate(now.getDate() - 1)) ? "Yesterday" : dayFormat.format(time);
}

export function daysAgo(time: number): string {
  const days = Math.round((midnight(time) - midnight(Date.now())) / 86_400_000);
  return new Intl.RelativeTimeFormat("en", { numeric: "auto" }).format(Math.min(days, 0), "day");
}
