import type { Filter } from "./filter";
import { changeFilter } from "./filter";

// localTime formats a time as the value of a datetime-local input.
function localTime(time: number): string {
  if (!time) return "";
  const zoneOffset = new Date(time).getTimezoneOffset() * 60_000;
  return new Date(time - zoneOffset).toISOString().slice(0, 19);
}

function apply(event: SubmitEvent): void {
  event.preventDefault();
  const form = new FormData(event.currentTarget as HTMLFormElement);
  const read = (name: string) => Date.parse(String(form.get(name))) || 0;
  const until = read("until");
  const endOfSecond = until ? until + 999 : 0;
  changeFilter({ since: read("since"), until: endOfSecond });
}

// CustomRange edits the start and end of the time range, in the browser's time zone. Either may be empty.
export function CustomRange({ filter }: { filter: Filter }) {
  return (
    <form class="range" key={`${filter.since} ${filter.until}`} onSubmit={apply}>
      <label>
        From <input type="datetime-local" name="since" step={1} defaultValue={localTime(filter.since)} />
      </label>
      <label>
        To <input type="datetime-local" name="until" step={1} defaultValue={localTime(filter.until)} />
      </label>
      <button type="submit" class="btn">
        Apply
      </button>
    </form>
  );
}
