import { useEffect, useLayoutEffect, useMemo, useState } from "preact/hooks";
import { type Role, reasonOf, type Seat, signIn } from "./api";
import { Chat } from "./chat";
import { Card, Ended, Join, Offer } from "./entrance";
import { Frame } from "./frame";
import { throttled } from "./time";
import { count } from "./words";

export function App() {
  const [seat, setSeat] = useState<Seat>();
  const [failure, setFailure] = useState("");
  useEffect(() => {
    signIn().then(setSeat, (error) => setFailure(reasonOf(error)));
  }, []);
  if (failure) {
    return (
      <Card title="The chat cannot be opened">
        <p>{failure}</p>
        <button type="button" class="button solid" onClick={() => location.reload()}>
          Try again
        </button>
      </Card>
    );
  }
  if (!seat) {
    return null;
  }
  if (seat.offer) {
    return <Offer seat={seat} onAccept={setSeat} />;
  }
  return seat.role ? (
    <Seated guest={seat.guest} role={seat.role} draftsFrom={seat.draftsFrom} />
  ) : (
    <Join host={seat.host} onJoin={setSeat} />
  );
}

function Seated({ guest, role, draftsFrom }: { guest: string; role: Role; draftsFrom?: string }) {
  const chat = useMemo(() => new Chat(guest, role, draftsFrom), [guest, role, draftsFrom]);
  const [, setVersion] = useState(0);
  useLayoutEffect(() => {
    chat.onChange = throttled(() => setVersion((version) => version + 1));
    // The token stays in the address until now, because some scanners hand the address to another browser.
    history.replaceState(null, "", location.pathname);
    const listening = new AbortController();
    document.addEventListener("visibilitychange", chat.onChange, { signal: listening.signal });
    addEventListener("focus", chat.onChange, { signal: listening.signal });
    return () => listening.abort();
  }, [chat]);
  useLayoutEffect(() => {
    const unread = chat.ending ? 0 : chat.unreadIn();
    document.title = unread > 0 ? `(${count(unread)}) zyre chat` : "zyre chat";
  });
  if (chat.ending) {
    return <Ended role={role} ending={chat.ending} unsent={chat.outbox.items} />;
  }
  if (chat.presence) {
    return <Frame chat={chat} presence={chat.presence} />;
  }
  if (chat.outage === undefined) {
    return null;
  }
  return (
    <Card title="Connecting…">
      <p role="status">{chat.outage || "The chat does not answer. This page keeps trying."}</p>
    </Card>
  );
}
