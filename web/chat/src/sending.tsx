import { FileLabel } from "./attachment";
import type { Chat } from "./chat";
import type { Unsent } from "./outbox";
import { summarize } from "./summary";
import type { Transfer } from "./transfer";
import { size } from "./words";

type Props = { chat: Chat; item: Unsent; transfer: Transfer };

/** labelOf returns the label for the files of a transfer. */
export function labelOf(transfer: Transfer) {
  const paths = transfer.files.map(({ path }) => path);
  return summarize(paths, transfer.size);
}

function statusOf({ item, transfer }: Props): string {
  if (item.failure) {
    return "not sent";
  }
  if (item.isInterrupted) {
    return "waiting for the connection";
  }
  if (!transfer.isActive) {
    return "waiting";
  }
  return transfer.sentBytes < transfer.size ? `${size(transfer.sentBytes)} sent` : "finishing…";
}

/** SendingRow shows the progress of an upload, or why it was not sent. */
export function SendingRow(props: Props) {
  const { chat, item, transfer } = props;
  const { failure } = item;
  const whyGone = chat.whyGone(item.conversation);
  const isLocated = transfer.located.length > 0;
  const retry = () => {
    if (isLocated) {
      transfer.location = "try";
    }
    chat.outbox.tryAgain(item);
  };
  return (
    <article class="row own unsent">
      <div class="bubble">
        <div class="file">
          <FileLabel {...labelOf(transfer)} />
        </div>
        {!failure && <progress aria-label="Sent" max={transfer.size || 1} value={transfer.sentBytes} />}
        <p class="meta">{statusOf(props)}</p>
      </div>
      {!failure && item.delay && <small>{item.delay}</small>}
      {failure && (
        <p class="failure" role="alert">
          {whyGone ?? failure}
        </p>
      )}
      <p class="actions">
        {failure && !whyGone && (
          <button type="button" onClick={retry}>
            {isLocated || item.needsConsent ? "Send anyway" : "Try again"}
          </button>
        )}
        <button type="button" onClick={() => chat.outbox.remove(item)}>
          {failure ? "Discard" : "Cancel"}
        </button>
      </p>
    </article>
  );
}
