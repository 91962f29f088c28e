// The composer's controls for files.
import { useRef, useState } from "preact/hooks";
import type { Chat } from "./chat";
import { Dialog } from "./dialog";
import { Icon, IconButton } from "./icon";
import { selectionOf } from "./picking";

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
        <Icon name="folder" /> Attach a folder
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
