import { useEffect, useState } from "preact/hooks";
import type { Link, Presence } from "./api";
import type { Chat } from "./chat";
import { Dialog } from "./dialog";
import { LinkCode, useRequests, Warnings } from "./manage";
import { Avatar, Name } from "./who";

type Props = { chat: Chat; presence: Presence; onClose(): void };

/** Guests lets the host invite and dismiss guests. */
export function Guests({ chat, presence, onClose }: Props) {
  const { ask, failure } = useRequests(chat);
  const [link, setLink] = useState<Link>();
  const [outcome, setOutcome] = useState("");
  const url = presence.owner?.guestLink;
  const guests = presence.people.filter((person) => person.isGuest);
  useEffect(() => {
    if (url) {
      ask({ do: "guestLink" }).then((reply) => setLink(reply?.link));
    }
  }, [url]);
  const act = async (action: "startGuests" | "stopGuests" | "renewLink" | "kick", result: string, text?: string) => {
    setOutcome((await ask({ do: action, text })) ? result : "");
  };
  return (
    <Dialog title="Guests" onClose={onClose}>
      <div class="manage">
        <p class="hint">
          Guests join from a browser, without installing anything. Anyone with the link can read all your rooms and
          their history.
        </p>
        {url && link && <LinkCode link={link} />}
        {url ? (
          <div class="choices">
            <button
              type="button"
              class="button"
              onClick={() => act("renewLink", "The old link no longer admits anybody. Current guests stay.")}
            >
              New link
            </button>
            <button
              type="button"
              class="button"
              onClick={() => act("stopGuests", "Guests and devices are disconnected until you start the page again.")}
            >
              Stop the page
            </button>
          </div>
        ) : (
          <button type="button" class="button solid" onClick={() => act("startGuests", "")}>
            Start the page for guests
          </button>
        )}
        <p role="status">{outcome}</p>
        {failure}
        <ul class="items">
          {guests.map((guest) => (
            <li key={guest.id}>
              <Avatar who={guest} here={guest.here} />
              <span class="label">
                <Name who={guest} />
                <small>{guest.here ? "here" : "away"}</small>
              </span>
              <button
                type="button"
                class="button"
                aria-label={`Dismiss ${guest.name}`}
                onClick={() => act("kick", "Dismissed. The link still admits them until you replace it.", guest.id)}
              >
                Dismiss
              </button>
            </li>
          ))}
        </ul>
        {url && <Warnings link={link} />}
      </div>
    </Dialog>
  );
}
