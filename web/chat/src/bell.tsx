import { IconButton } from "./icon";
import type { Notifier } from "./notifier";

export function Bell({ notifier }: { notifier: Notifier }) {
  if (notifier.isMuted) {
    return <IconButton icon="muted" label="Unmute notifications" onClick={() => notifier.setMuted(false)} />;
  }
  return <IconButton icon="bell" label="Mute notifications" onClick={() => notifier.setMuted(true)} />;
}

/** NotificationOffer gives the user a button to click, because browsers ask for permission only after a click. */
export function NotificationOffer({ notifier }: { notifier: Notifier }) {
  if (!notifier.shouldAsk) {
    return null;
  }
  return (
    <div class="offer">
      <p>Get notified of whispers and mentions?</p>
      <button type="button" onClick={() => notifier.requestPermission()}>
        Turn on
      </button>
      <button type="button" onClick={() => notifier.decline()}>
        No thanks
      </button>
    </div>
  );
}
