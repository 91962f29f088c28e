import { useEffect, useRef, useState } from "preact/hooks";

// Between two polls, the collector rests for restFactor times as long as the last one took, within these limits in ms.
const minRest = 1000;
const maxRest = 60_000;
const restFactor = 5;

export interface Loaded<T> {
  value?: T; // the latest successful result
  error?: Error; // why the latest request failed
  retry(): void;
  update(change: (value: T) => T): void;
}

// useLoaded calls load once, or repeatedly if polls is true. It does not poll in a hidden tab. It does after an
// error, because an unknown node may appear. Unmounting aborts the request, which cancels its query in the store.
// merge combines the current value with a new one.
export function useLoaded<T>(
  load: (signal: AbortSignal) => Promise<T>,
  polls: boolean,
  merge = (_earlier: T | undefined, fresh: T) => fresh,
): Loaded<T> {
  const [state, setState] = useState<{ value?: T; error?: Error }>({});
  const [attempt, setAttempt] = useState(0);
  const latestLoad = useRef(load);
  latestLoad.current = load;

  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    let timer = 0;
    const poll = () => {
      if (document.hidden) timer = window.setTimeout(poll, minRest);
      else void request();
    };
    const request = async () => {
      const start = performance.now();
      const next = await latestLoad.current(signal).then(
        (fresh) => (earlier?: T) => ({ value: merge(earlier, fresh) }),
        (error: Error) => (earlier?: T) => ({ value: earlier, error }),
      );
      if (signal.aborted) return;
      setState(({ value }) => next(value));
      if (!polls) return;
      const rest = restFactor * (performance.now() - start);
      timer = window.setTimeout(poll, Math.min(Math.max(rest, minRest), maxRest));
    };
    void request();
    return () => {
      controller.abort();
      window.clearTimeout(timer);
    };
  }, [attempt, polls]);

  const retry = () => {
    setState(({ value }) => ({ value }));
    setAttempt(attempt + 1);
  };
  const update = (change: (value: T) => T) =>
    setState((before) => ({ ...before, value: before.value && change(before.value) }));
  return { ...state, retry, update };
}
