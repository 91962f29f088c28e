import { useEffect, useState } from "preact/hooks";
import type { Device, Link, Presence } from "./api";
import type { Chat } from "./chat";
import { Dialog } from "./dialog";
import { Icon } from "./icon";
import { LinkCode, useRequests, Warnings } from "./manage";
import { clock, day } from "./time";

type Props = { chat: Chat; presence: Presence; onClose(): void };

/** An Offer is a one-time link, and the devices that existed when it was created. */
type Offer = { link: Link; expires: number; known: string[] };

/** Devices lists the browsers on this seat, and adds and removes them. */
export function Devices({ chat, presence: { devices = [], owner }, onClose }: Props) {
  const { ask, failure } = useRequests(chat);
  const [offer, setOffer] = useState<Offer>();
  const [outcome, setOutcome] = useState("");
  const needsGuestPage = owner !== undefined && !owner.guestLink;
  const finish = (text: string) => {
    setOffer(undefined);
    setOutcome(text);
  };
  const added = offer && devices.find((device) => !offer.known.includes(device.id));
  useEffect(() => added && finish(`${added.label} was added.`), [added]);
  useEffect(() => {
    const timer = offer && setTimeout(() => finish("The link has expired."), offer.expires - Date.now());
    return () => clearTimeout(timer);
  }, [offer]);
  const add = async () => {
    if (needsGuestPage && !(await ask({ do: "startGuests" }))) {
      return;
    }
    const link = (await ask({ do: "deviceLink" }))?.link;
    setOutcome("");
    setOffer(link && { link, expires: Date.now() + 1000 * (link.seconds ?? 0), known: devices.map(({ id }) => id) });
  };
  return (
    <Dialog title="Your devices" onClose={onClose}>
      <div class="manage">
        {offer ? (
          <>
            <p class="hint">
              Scan this with your other device. It works once, until {clock(offer.expires)}. Whoever opens it can chat
              as you and read your whispers.
            </p>
            <LinkCode link={offer.link} />
            <Warnings link={offer.link} />
          </>
        ) : (
          <>
            <p class="hint">
              Chat under the same name from a phone or another browser.
              {owner && " It cannot manage rooms or guests, or write to programs."}
              {needsGuestPage && " Devices connect to the page for guests, so this starts that page on your network."}
            </p>
            <button type="button" class="button solid" onClick={add}>
              Add a device
            </button>
          </>
        )}
        <p role="status">{outcome}</p>
        {failure}
        <ul class="items">
          {devices.map((device) => (
            <DeviceRow key={device.id} device={device} onRemove={() => ask({ do: "revoke", text: device.id })} />
          ))}
        </ul>
      </div>
    </Dialog>
  );
}

function DeviceRow({ device: { label, added, current }, onRemove }: { device: Device; onRemove(): void }) {
  return (
    <li>
      <Icon name={/iPhone|iPad|Android/.test(label) ? "phone" : "computer"} />
      <span class="label">
        <span class="name">{label}</span>
        <small>{current ? "This browser" : added && `Added: ${day(added)}, ${clock(added)}`}</small>
      </span>
      {!current && (
        <button type="button" class="button" aria-label={`Remove ${label}`} onClick={onRemove}>
          Remove
        </button>
      )}
    </li>
  );
}
