// Files that were sent together: an album, a folder, or a mixed set. The page has only the last message of a batch.
import { useEffect, useRef, useState } from "preact/hooks";
import { type Batch, call, type Message, reasonOf } from "./api";
import { FileLabel, FileLink, maxAttempts } from "./attachment";
import { linkURL } from "./auth";
import { Dialog } from "./dialog";
import { DownloadStatus, previewURL, type Remote, useDownload } from "./downloads";
import { Icon } from "./icon";
import { counted, folderOf, looksLikePicture, summarize } from "./summary";
import { pause } from "./time";
import { Viewer } from "./viewer";

/** maxTiles is how many thumbnails an album shows before the user asks for the rest. */
const maxTiles = 30;
/** maxInline is how many other files a card lists. More are listed in a dialog. */
const maxInline = 4;
/** listInterval is the shortest time between two requests for a batch that is still arriving, in milliseconds. */
const listInterval = 500;

/** A Member mirrors memberView in batches.go. */
type Member = Remote & { path: string };

const batchPath = (id: string) => `api/batches/${id}`;

/** useMembers lists the files of a batch, and reloads them whenever one arrives or is deleted. */
function useMembers(id: string, present?: number) {
  const [members, setMembers] = useState<Member[]>([]);
  const [failure, setFailure] = useState("");
  const latest = useRef({ id, isBusy: false, isWanted: false }).current;
  const load = async () => {
    latest.isWanted = true;
    if (latest.isBusy) {
      return;
    }
    latest.isBusy = true;
    while (latest.isWanted) {
      latest.isWanted = false;
      setFailure("");
      try {
        setMembers(await (await call(batchPath(latest.id), {})).json());
      } catch (error) {
        setMembers([]); // the old list may contain a deleted file
        setFailure(reasonOf(error));
      }
      await pause(listInterval);
    }
    latest.isBusy = false;
  };
  useEffect(() => {
    latest.id = id;
    load();
  }, [id, present]);
  return { members, failure, load };
}

export function BatchCard({ message, batch }: { message: Message; batch: Batch }) {
  const { members, failure, load } = useMembers(message.id, batch.present);
  const [isListed, setListed] = useState(false);
  const paths = members.map(({ path }) => path);
  const bytes = members.reduce((sum, { size }) => sum + size, 0);
  const path = batchPath(message.id);
  const download = useDownload(path, linkURL(`${path}/zip`), "", bytes);
  const folder = folderOf(paths);
  const photos = folder ? [] : members.filter(({ name }) => looksLikePicture(name));
  const others = members.filter((member) => !photos.includes(member));
  const isInline = !folder && others.length <= maxInline;
  const label = summarize(paths, bytes);
  if (members.length < batch.count) {
    label.name = folder ?? counted(batch.count, "file");
    label.detail = members.length === 0 ? "Loading…" : `${members.length} of ${batch.count} available`;
  }
  return (
    <>
      {photos.length > 0 && <Album photos={photos} isOwn={message.own} />}
      {isInline && others.length > 0 && <FileList files={others} />}
      <div class="file batch">
        <button type="button" class="file" title="Show the files" onClick={() => setListed(true)}>
          <FileLabel {...label} />
        </button>
        <a class="action" {...download.link}>
          Save all
        </a>
      </div>
      <DownloadStatus download={download} />
      {failure && (
        <p class="failure" role="alert">
          {failure}{" "}
          <button type="button" class="retry" onClick={load}>
            Try again
          </button>
        </p>
      )}
      {isListed && (
        <Dialog title={label.name} onClose={() => setListed(false)}>
          <FileList files={members} folder={folder} />
        </Dialog>
      )}
    </>
  );
}

function FileList({ files, folder }: { files: Member[]; folder?: string }) {
  return (
    <ul class="files">
      {files.map((file) => (
        <li key={file.id}>
          <FileLink file={file} name={folder ? file.path.slice(folder.length + 1) : file.path} />
        </li>
      ))}
    </ul>
  );
}

// densityOf returns the CSS class that lays out an album with count photos.
function densityOf(count: number): string {
  if (count > 9) return "many";
  return [1, 2, 4].includes(count) ? "few" : "some";
}

function Album({ photos, isOwn }: { photos: Member[]; isOwn?: boolean }) {
  const [opened, setOpened] = useState<number>();
  const [isExpanded, setExpanded] = useState(false);
  const shown = isExpanded || photos.length <= maxTiles ? photos : photos.slice(0, maxTiles - 1);
  const density = densityOf(photos.length);
  return (
    <>
      <div class={`album ${density}`}>
        {shown.map((photo, i) => (
          <Tile key={photo.id} photo={photo} onOpen={() => setOpened(i)} />
        ))}
        {shown.length < photos.length && (
          <button type="button" aria-label="Show all photos" onClick={() => setExpanded(true)}>
            <span>+{photos.length - shown.length}</span>
          </button>
        )}
      </div>
      {opened !== undefined && (
        <Viewer photos={photos} first={opened} isOwn={isOwn} onClose={() => setOpened(undefined)} />
      )}
    </>
  );
}

function Tile({ photo, onOpen }: { photo: Remote; onOpen(): void }) {
  const [failures, setFailures] = useState(0);
  const retry = () => pause(1000 * failures).then(() => setFailures(failures + 1));
  return (
    <button type="button" title={photo.name} aria-label={photo.name} onClick={onOpen}>
      <Icon name="photo" />
      {failures < maxAttempts && (
        <img
          key={failures}
          loading="lazy"
          decoding="async"
          src={previewURL(photo.id)}
          alt={photo.name}
          onError={retry}
        />
      )}
    </button>
  );
}
