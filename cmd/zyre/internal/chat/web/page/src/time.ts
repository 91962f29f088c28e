// The formats are made once, because making one costs more than drawing a message.
const clockFormat = new Intl.DateTimeFormat(undefined, { timeStyle: "short" });
const dayFormat = new Intl.DateTimeFormat("en", { weekday: "long", month: "long", day: "numeric" });

export const pause = (milliseconds: number) => new Promise((resolve) => setTimeout(resolve, milliseconds));

export const clock = (time: number) => clockFormat.format(time);

export const isSameDay = (a: number, b: number) => new Date(a).toDateString() === new Date(b).toDateString();

export function day(time: number): string {
  const now = new Date();
  if (isSameDay(time, now.getTime())) {
    return "Today";
  }
  return isSameDay(time, now.setDate(now.getDate() - 1)) ? "Yesterday" : dayFormat.format(time);
}
