// The files that wait in the composer until the user sends them.
import { useEffect, useState } from "preact/hooks";
import { FileLabel } from "./attachment";
import type { Chat } from "./chat";
import { IconButton } from "./icon";
import { localURL } from "./originals";
import { maxBatch, type Picked, type Selection } from "./picking";
import { counted, summarize } from "./summary";
import { escaped } from "./words";

/** maxThumbnails limits the photos that are decoded at full size, which is slow on a phone. */
const maxThumbnails = 6;

/** byRoot groups files as they were chosen: each folder is one group, and so is each loose file. */
function byRoot(files: Picked[]): Picked[][] {
  const groups = new Map<string | Picked, Picked[]>();
  for (const picked of files) {
    const root = picked.path.match(/^[^/]*\//)?.[0] ?? picked;
    const group = groups.get(root) ?? [];
    group.push(picked);
    groups.set(root, group);
  }
  return [...groups.values()];
}

type Props = { chat: Chat; conversation: string; selection: Selection; objection?: string };

export function Chosen({ chat, conversation, selection: { files, hidden }, objection }: Props) {
  return (
    <section class="chosen" aria-label="Files to send">
      <div class="summary">
        <p class={objection ? "failure" : "hint"} role="status">
          {objection ?? `${counted(files.length, "file")}, not sent yet.`}
          {hidden && ` Hidden files are left out, such as ${escaped(hidden)}.`}
        </p>
        <button type="button" onClick={() => chat.tray.clear(conversation)}>
          Discard
        </button>
      </div>
      <ul>
        {byRoot(files)
          .slice(0, maxBatch)
          .map((group, i) => (
            <Chip
              key={group[0]}
              group={group}
              hasThumbnail={i < maxThumbnails}
              onRemove={() => chat.tray.remove(conversation, group)}
            />
          ))}
      </ul>
    </section>
  );
}

function Chip({ group, hasThumbnail, onRemove }: { group: Picked[]; hasThumbnail: boolean; onRemove(): void }) {
  const paths = group.map(({ path }) => path);
  const bytes = group.reduce((sum, { file }) => sum + file.size, 0);
  const label = summarize(paths, bytes);
  const photo = hasThumbnail && label.icon === "photo" ? group[0]?.file : undefined;
  return (
    <li class="file" title={label.name}>
      {photo && <Thumbnail file={photo} />}
      <FileLabel {...label} />
      <IconButton icon="close" label={`Remove ${label.name}`} onClick={onRemove} />
    </li>
  );
}

function Thumbnail({ file }: { file: File }) {
  const [url, setURL] = useState("");
  useEffect(() => {
    const created = localURL(file);
    setURL(created);
    return () => URL.revokeObjectURL(created);
  }, [file]);
  return url ? <img src={url} alt="" decoding="async" onError={() => setURL("")} /> : null;
}
