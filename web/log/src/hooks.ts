import { useEffect, useRef, useState } from "preact/hooks";
import type { Mesh } from "./api";

// useAsked refetches whenever key changes. While a request is pending, only the latest key is
// remembered. Requests are never aborted, so the page keeps updating however fast the key changes.
export function useAsked<T>(key: string | null, ask: () => Promise<T>): T | undefined {
  const [answer, setAnswer] = useState<{ key: string; value: T }>();
  const state = useRef({ busy: false, next: null as null | (() => Promise<T>), key: "", gone: false });
  useEffect(() => {
    state.current.gone = false;
    return () => {
      state.current.gone = true;
    };
  }, []);
  useEffect(() => {
    const s = state.current;
    if (key === null) return;
    s.next = ask;
    s.key = key;
    if (s.busy) return;
    s.busy = true;
    void (async () => {
      while (s.next && !s.gone) {
        const run = s.next;
        const asked = s.key;
        s.next = null;
        try {
          const value = await run();
          if (!s.gone) setAnswer({ key: asked, value });
        } catch {
          await new Promise((done) => setTimeout(done, 1000)); // the header reports the lost connection
        }
      }
      s.busy = false;
    })();
  }, [key]);
  return key === null ? undefined : answer?.value;
}

// useLive subscribes to the collector's updates. A hidden tab closes its connection, because
// browsers allow only six per host.
export function useLive(): { mesh?: Mesh; lost: number; offset: number } {
  const [mesh, setMesh] = useState<Mesh>();
  const [lost, setLost] = useState(0);
  const offset = useRef(0);
  useEffect(() => {
    let source: EventSource | undefined;
    let retry = 0;
    let heard = Date.now();
    const down = () => setLost((before) => before || heard);
    const open = () => {
      window.clearTimeout(retry);
      source?.close();
      if (document.hidden) return;
      source = new EventSource("api/v1/live?entries=0");
      source.addEventListener("mesh", (e) => {
        const m = JSON.parse((e as MessageEvent<string>).data) as Mesh;
        heard = Date.now();
        offset.current = m.at - heard;
        setLost(0);
        setMesh(m);
      });
      source.onerror = () => {
        down();
        source?.close();
        retry = window.setTimeout(open, 1000);
      };
    };
    // The server sends an update at least every five seconds.
    const watch = window.setInterval(() => {
      if (!document.hidden && Date.now() - heard > 15_000) down();
    }, 1000);
    const seen = () => {
      heard = Date.now();
      open();
    };
    open();
    document.addEventListener("visibilitychange", seen);
    return () => {
      document.removeEventListener("visibilitychange", seen);
      window.clearInterval(watch);
      window.clearTimeout(retry);
      source?.close();
    };
  }, []);
  return { mesh, lost, offset: offset.current };
}

// useTick re-renders a component every second.
export function useTick(): void {
  const [, set] = useState(0);
  useEffect(() => {
    const t = window.setInterval(() => set((n) => n + 1), 1000);
    return () => window.clearInterval(t);
  }, []);
}

// useSize tracks the size of an element.
export function useSize(): [preact.RefObject<HTMLDivElement | null>, number, number] {
  const ref = useRef<HTMLDivElement>(null);
  const [size, set] = useState<[number, number]>([0, 0]);
  useEffect(() => {
    const e = ref.current;
    if (!e) return;
    const watch = new ResizeObserver(() => set([e.clientWidth, e.clientHeight]));
    watch.observe(e);
    return () => watch.disconnect();
  }, []);
  return [ref, ...size];
}

export const rem = () => parseFloat(getComputedStyle(document.documentElement).fontSize);
