import { useEffect, useRef, useState } from "preact/hooks";

// Between two polls, the collector rests for restFactor times as long as the last one took, within these limits in ms.
const minRest = 1000;
const maxRest = 60_000;
const restFactor = 5;

export interface Loaded<T> {
  value?: T; // the latest successful result
  error?: Error; // why the latest request failed
  retry(): void;
}

// useLoaded calls load once, or repeatedly if polls is true. It does not poll in a hidden tab. It does after an
// error, because an unknown node may appear. Unmounting aborts the request, which cancels its query in the store.
export function useLoaded<T>(load: (signal: AbortSignal) => Promise<T>, polls: boolean): Loaded<T> {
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
      const result = await latestLoad.current(signal).then(
        (value) => ({ value, error: undefined }),
        (error: Error) => ({ error }),
      );
      if (signal.aborted) return;
      setState((before) => ({ ...before, ...result }));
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
  return { ...state, retry };
}
