import { useState } from "preact/hooks";
import { type Attached, fetchToHost, fileAddress, type Message, reasonOf } from "./api";
import { Dialog } from "./dialog";
import { Icon, type IconName } from "./icon";
import { looksLikePicture, originalOf } from "./originals";
import { size } from "./words";

/** maxAutomatic is the size up to which a picture loads by itself, in bytes. */
const maxAutomatic = 10 << 20;

/** maxAttempts is how often a picture is loaded before the guest has to ask for it. */
const maxAttempts = 3;

type Props = { message: Message; file: Attached };

/** Attachment shows a picture. Any other file, and a picture that is large or does not load, waits for a tap. */
export function Attachment({ message, file }: Props) {
  const [isWanted, setWanted] = useState(looksLikePicture(file) && file.size <= maxAutomatic);
  const [failures, setFailures] = useState(0);
  const [isFetched, setFetched] = useState(false);
  const hasFailed = failures >= maxAttempts;
  if (isWanted && !hasFailed) {
    const source = (message.own && failures === 0 && originalOf(file)) || fileAddress(message);
    return (
      <Picture key={failures} message={message} file={file} source={source} onError={() => setFailures(failures + 1)} />
    );
  }
  const isWorthShowing = looksLikePicture(file) && !isFetched;
  const onFetched = () => {
    setFetched(true);
    if (isWorthShowing) {
      setWanted(true);
      setFailures(0);
    } else {
      save(message, file);
    }
  };
  return (
    <FileLink
      message={message}
      file={file}
      action={isWorthShowing ? "Show" : "Save"}
      note={hasFailed ? "The picture has not arrived, or is damaged." : ""}
      onFetched={onFetched}
    />
  );
}

function save(message: Message, file: Attached) {
  const link = document.createElement("a");
  link.href = fileAddress(message);
  link.download = file.name;
  link.click();
}

function Picture({ message, file, source, onError }: Props & { source: string; onError(): void }) {
  const [isLoaded, setLoaded] = useState(false);
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button type="button" class="picture" title={file.name} onClick={() => setOpen(true)}>
        {!isLoaded && <small>Loading {size(file.size)}…</small>}
        <img
          loading="lazy"
          decoding="async"
          src={source}
          alt={file.name}
          onLoad={() => setLoaded(true)}
          onError={onError}
        />
      </button>
      <bdi class="caption">{file.name}</bdi>
      {isOpen && (
        <Dialog kind="viewer" title={file.name} onClose={() => setOpen(false)}>
          <img src={source} alt={file.name} />
          <a class="button" href={fileAddress(message)} download={file.name}>
            <Icon name="download" /> Save ({size(file.size)})
          </a>
        </Dialog>
      )}
    </>
  );
}

function FileLink({
  message,
  file,
  action,
  note,
  onFetched,
}: Props & { action: string; note: string; onFetched(): void }) {
  const [have, setHave] = useState<number>();
  const [failure, setFailure] = useState("");
  const isFetching = have !== undefined;
  const fetchFile = async (event: Event) => {
    event.preventDefault();
    if (isFetching) {
      return;
    }
    setFailure("");
    setHave(0);
    try {
      await fetchToHost(message, setHave);
      onFetched();
    } catch (error) {
      setFailure(reasonOf(error));
    }
    setHave(undefined);
  };
  const detail = isFetching ? `${size(have)} of ${size(file.size)}` : size(file.size);
  return (
    <>
      <a class="file" href={fileAddress(message)} download={file.name} onClick={fetchFile}>
        <FileLabel icon="download" name={file.name} detail={detail} />
        {!isFetching && <strong class="action">{action}</strong>}
      </a>
      {note && !isFetching && !failure && <small class="note">{note}</small>}
      {isFetching && <progress aria-label="Fetched" max={file.size || 1} value={have} />}
      {failure && (
        <p class="failure" role="alert">
          {failure}
        </p>
      )}
    </>
  );
}

export function FileLabel({ icon, name, detail }: { icon: IconName; name: string; detail: string }) {
  return (
    <>
      <Icon name={icon} />
      <span>
        <bdi>{name}</bdi> <small>{detail}</small>
      </span>
    </>
  );
}
