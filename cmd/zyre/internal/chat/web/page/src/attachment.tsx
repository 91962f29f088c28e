import { useState } from "preact/hooks";
import { type Attached, fetchToHost, fileAddress, type Message, reasonOf } from "./api";
import { Dialog } from "./dialog";
import { Icon, type IconName } from "./icon";
import { size } from "./words";

/** maxAutomatic is the size up to which a picture loads by itself, in bytes. */
const maxAutomatic = 10 << 20;

const pictureName = /\.(png|jpe?g|gif|webp)$/i;

type Props = { message: Message; file: Attached };

/** Attachment shows a picture. Any other file, and a picture that is large or does not load, waits for a tap. */
export function Attachment({ message, file }: Props) {
  const looksLikePicture = pictureName.test(file.name);
  const [isShown, setShown] = useState(looksLikePicture && file.size <= maxAutomatic);
  const [isFetched, setFetched] = useState(false);
  if (isShown) {
    return <Picture message={message} file={file} onError={() => setShown(false)} />;
  }
  const isWorthShowing = looksLikePicture && !isFetched;
  const onFetched = () => {
    setFetched(true);
    if (isWorthShowing) {
      setShown(true);
    } else {
      save(message, file);
    }
  };
  return <FileLink message={message} file={file} action={isWorthShowing ? "Show" : "Save"} onFetched={onFetched} />;
}

function save(message: Message, file: Attached) {
  const link = document.createElement("a");
  link.href = fileAddress(message);
  link.download = file.name;
  link.click();
}

function Picture({ message, file, onError }: Props & { onError(): void }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button type="button" class="picture" title={file.name} onClick={() => setOpen(true)}>
        <img loading="lazy" decoding="async" src={fileAddress(message)} alt={file.name} onError={onError} />
      </button>
      <bdi class="caption">{file.name}</bdi>
      {isOpen && (
        <Dialog kind="viewer" title={file.name} onClose={() => setOpen(false)}>
          <img src={fileAddress(message)} alt={file.name} />
          <a class="button" href={fileAddress(message)} download={file.name}>
            <Icon name="download" /> Save ({size(file.size)})
          </a>
        </Dialog>
      )}
    </>
  );
}

function FileLink({ message, file, action, onFetched }: Props & { action: string; onFetched(): void }) {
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
  const detail = isFetching ? `${size(have)} of ${size(file.size)}` : `${size(file.size)} · ${action}`;
  return (
    <>
      <a class="file" href={fileAddress(message)} download={file.name} onClick={fetchFile}>
        <FileLabel icon="download" name={file.name} detail={detail} />
      </a>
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
