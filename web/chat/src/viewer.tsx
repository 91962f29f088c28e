import { useEffect, useRef, useState } from "preact/hooks";
import { Dialog } from "./dialog";
import { DownloadStatus, fileURL, previewURL, type Remote, useFileDownload } from "./downloads";
import { Icon, IconButton } from "./icon";
import { originalOf } from "./originals";
import { size } from "./words";

/** dwellTime is how long a photo is shown before its original is requested, in milliseconds. Skimming costs nothing. */
const dwellTime = 400;
/** swipeDistance is how far a finger must move, in pixels. */
const swipeDistance = 50;

const keySteps: Record<string, number> = { ArrowLeft: -1, ArrowRight: 1 };

type Props = { photos: Remote[]; first: number; isOwn?: boolean; onClose(): void };

/** Viewer shows one photo at a time on the whole screen. Buttons, arrow keys and swipes change it. */
export function Viewer({ photos, first, isOwn, onClose }: Props) {
  const [chosen, setIndex] = useState(first);
  const index = Math.min(chosen, photos.length - 1); // a photo may have been deleted
  const touch = useRef<Touch | undefined>(undefined);
  const step = (by: number) => setIndex((current) => (current + by + photos.length) % photos.length);
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => step(keySteps[event.key] ?? 0);
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  });
  const onTouchStart = ({ touches }: TouchEvent) => {
    const isZoomed = (visualViewport?.scale ?? 1) > 1;
    touch.current = touches.length === 1 && !isZoomed ? touches[0] : undefined;
  };
  const onTouchEnd = ({ changedTouches }: TouchEvent) => {
    const left = (touch.current?.clientX ?? 0) - (changedTouches[0]?.clientX ?? 0);
    if (touch.current && Math.abs(left) > swipeDistance) {
      step(Math.sign(left));
    }
  };
  const photo = photos[index];
  if (!photo) {
    return null;
  }
  return (
    <Dialog kind="viewer" title={photo.name} onClose={onClose}>
      <div class="stage" onTouchStart={onTouchStart} onTouchEnd={onTouchEnd}>
        <Slide key={photo.id} photo={photo} isOwn={isOwn} />
      </div>
      {photos.length > 1 && (
        <div class="steps">
          <IconButton icon="left" label="Previous photo" onClick={() => step(-1)} />
          <span role="status">
            {index + 1} of {photos.length}
          </span>
          <IconButton icon="right" label="Next photo" onClick={() => step(1)} />
        </div>
      )}
      <SaveButton key={photo.id} photo={photo} />
    </Dialog>
  );
}

/** Slide shows the thumbnail until the original has loaded. */
function Slide({ photo, isOwn }: { photo: Remote; isOwn?: boolean }) {
  const [state, setState] = useState<"skimming" | "loading" | "loaded" | "failed">("skimming");
  useEffect(() => {
    const timer = setTimeout(() => setState("loading"), dwellTime);
    return () => clearTimeout(timer);
  }, []);
  return (
    <>
      {state !== "loaded" && <img src={previewURL(photo.id)} alt="" />}
      {(state === "loading" || state === "loaded") && (
        <img
          class={state}
          src={(isOwn && originalOf(photo)) || fileURL(photo.id)}
          alt={photo.name}
          onLoad={() => setState("loaded")}
          onError={() => setState("failed")}
        />
      )}
      {state === "loading" && <small>Loading {size(photo.size)}…</small>}
      {state === "failed" && <small role="alert">The full photo cannot be loaded.</small>}
    </>
  );
}

function SaveButton({ photo }: { photo: Remote }) {
  const download = useFileDownload(photo);
  return (
    <div class="saving">
      <a class="button" {...download.link}>
        <Icon name="download" /> Save ({size(photo.size)})
      </a>
      <DownloadStatus download={download} />
    </div>
  );
}
