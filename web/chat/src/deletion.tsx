import { useState } from "preact/hooks";
import type { Message, Presence } from "./api";
import type { Chat } from "./chat";
import { Dialog } from "./dialog";
import { useRequests } from "./manage";
import { counted } from "./summary";
import { Author } from "./who";
import { flattened } from "./words";

/** deleteLabel offers to cancel only a whisper to one person, because others may already have a waiting message. */
export const deleteLabel = ({ to, state }: Message) =>
  to && state === "waiting" ? "Cancel whisper" : "Delete message";

type Props = { chat: Chat; presence: Presence; message: Message; onClose(): void };

/** Deletion asks for confirmation. It warns even about a waiting whisper, which may be delivered at any moment. */
export function Deletion({ chat, presence, message, onClose }: Props) {
  const { ask, failure } = useRequests(chat);
  const [isBusy, setBusy] = useState(false);
  const { batch, file, text } = message;
  const others = (batch?.present ?? batch?.count ?? 1) - 1;
  const isNote = message.conversation === presence.self.conversation;
  const remove = async () => {
    setBusy(true);
    if (await ask({ do: "delete", message: message.id })) {
      onClose();
    }
    setBusy(false);
  };
  return (
    <Dialog title={`${deleteLabel(message)}?`} onClose={onClose}>
      <div class="manage">
        <blockquote>
          {!message.own && <Author message={message} />}
          <p class="text" dir="auto">
            {flattened(file?.name ?? text)}
            {others > 0 && ` and ${counted(others, "other file")}`}
          </p>
        </blockquote>
        <p class="hint">
          {isNote
            ? "It is deleted from all your devices. Files that you have saved are kept."
            : `It is deleted for everyone. ${presence.deletionCaveat}`}
        </p>
        {failure}
        <div class="choices">
          <button type="button" class="button" onClick={onClose}>
            Keep
          </button>
          <button type="button" class="button solid danger" disabled={isBusy} onClick={remove}>
            Delete
          </button>
        </div>
      </div>
    </Dialog>
  );
}
