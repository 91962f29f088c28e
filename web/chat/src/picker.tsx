// The composer's controls for files.
import { useRef, useState } from "preact/hooks";
import { FileLabel } from "./attachment";
import type { Chat } from "./chat";
import { Dialog } from "./dialog";
import { Icon, IconButton } from "./icon";
import { type Selection, selectionOf } from "./picking";
import { summarize } from "./summary";
import { escaped } from "./words";

export function FilePicker({ chat }: { chat: Chat }) {
  const files = useRef<HTMLInputElement>(null);
  const [hasOptions, setOptions] = useState(false);
  const attach = ({ currentTarget }: { currentTarget: HTMLInputElement }) => {
    const selection = selectionOf(currentTarget.files ?? []);
    if (selection.files.length > 0 || currentTarget.webkitdirectory) {
      chat.attach(selection);
    }
    currentTarget.value = "";
    setOptions(false);
  };
  return (
    <div class="pickers">
      <IconButton icon="plus" label="Attach a photo or file" onClick={() => files.current?.click()} />
      <input ref={files} type="file" multiple hidden onChange={attach} />
      <IconButton icon="more" label="Folder and photo options" onClick={() => setOptions(true)} />
      {hasOptions && <Options chat={chat} onFolder={attach} onClose={() => setOptions(false)} />}
    </div>
  );
}

type OptionsProps = { chat: Chat; onFolder(event: { currentTarget: HTMLInputElement }): void; onClose(): void };

function Options({ chat, onFolder, onClose }: OptionsProps) {
  const folder = useRef<HTMLInputElement>(null);
  return (
    <Dialog title="Folders and photos" onClose={onClose}>
      <button type="button" class="button solid" onClick={() => folder.current?.click()}>
        <Icon name="folder" /> Send a folder
      </button>
      <input ref={folder} type="file" hidden {...{ webkitdirectory: true }} onChange={onFolder} />
      <label class="option">
        <input
          type="checkbox"
          checked={chat.outbox.keepsLocation}
          onChange={({ currentTarget }) => chat.outbox.keepLocation(currentTarget.checked)}
        />
        <span>
          Keep the location in photos
          <small>Photos and videos can show where they were taken. Normally this is removed.</small>
        </span>
      </label>
    </Dialog>
  );
}

/** LocationNotice is shown for as long as photos are sent with their location. */
export function LocationNotice({ chat }: { chat: Chat }) {
  return chat.outbox.keepsLocation ? (
    <div class="objection located">
      <p>Photos keep their location.</p>
      <button type="button" class="button" onClick={() => chat.outbox.keepLocation(false)}>
        Remove it
      </button>
    </div>
  ) : null;
}

/** HiddenNotice reports that a folder is sent without its hidden files. */
export function HiddenNotice({ chat }: { chat: Chat }) {
  const { hidden } = chat.outbox;
  return hidden ? (
    <div class="objection located" role="status">
      <p>
        Hidden files are left out, such as <bdi>{escaped(hidden)}</bdi>.
      </p>
      <button type="button" class="button" onClick={() => chat.outbox.setHidden(undefined)}>
        OK
      </button>
    </div>
  ) : null;
}

/** Pasted asks before it sends files, because people forget what their clipboard contains. */
export function Pasted({ chat, selection, onClose }: { chat: Chat; selection: Selection; onClose(): void }) {
  const { files } = selection;
  const paths = files.map(({ path }) => path);
  const bytes = files.reduce((sum, { file }) => sum + file.size, 0);
  const send = () => {
    chat.attach(selection);
    onClose();
  };
  return (
    <Dialog title="Send what you have pasted?" onClose={onClose}>
      <div class="file">
        <FileLabel {...summarize(paths, bytes)} />
      </div>
      <button type="button" class="button solid" onClick={send}>
        Send
      </button>
    </Dialog>
  );
}
