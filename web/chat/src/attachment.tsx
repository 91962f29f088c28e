import { useState } from "preact/hooks";
import { DownloadStatus, fileURL, previewURL, type Remote, useFileDownload } from "./downloads";
import { Icon, type IconName } from "./icon";
import { originalOf } from "./originals";
import { looksLikePicture } from "./summary";
import { Viewer } from "./viewer";
import { size } from "./words";

// Up to these sizes in bytes, a single picture is shown as it is. A thumbnail would blur a screenshot, and stop a GIF.
const maxOriginal = 300 << 10;
const maxAnimation = 10 << 20;

/** maxAttempts is how often a thumbnail is requested before the file is shown without one. */
export const maxAttempts = 3;

/** Attachment shows one file: as a picture if it has one, and otherwise as a link that saves it. */
export function Attachment({ file, isOwn }: { file: Remote; isOwn?: boolean }) {
  const [failures, setFailures] = useState(0);
  const [isLoaded, setLoaded] = useState(false);
  const [isOpen, setOpen] = useState(false);
  if (!looksLikePicture(file.name)) {
    return <FileLink file={file} name={file.name} />;
  }
  if (failures >= maxAttempts) {
    return (
      <>
        <FileLink file={file} name={file.name} />
        <small class="note">No preview is available.</small>
      </>
    );
  }
  const isSmall = file.size <= (/\.gif$/i.test(file.name) ? maxAnimation : maxOriginal);
  const local = isOwn && failures === 0 && originalOf(file);
  return (
    <>
      <button type="button" class="picture" title={file.name} onClick={() => setOpen(true)}>
        {!isLoaded && <small>Loading…</small>}
        <img
          key={failures}
          loading="lazy"
          decoding="async"
          src={local || (isSmall ? fileURL(file.id) : previewURL(file.id))}
          alt={file.name}
          onLoad={() => setLoaded(true)}
          onError={() => setFailures(failures + 1)}
        />
      </button>
      <bdi class="caption">{file.name}</bdi>
      {isOpen && <Viewer photos={[file]} first={0} isOwn={isOwn} onClose={() => setOpen(false)} />}
    </>
  );
}

export function FileLink({ file, name }: { file: Remote; name: string }) {
  const download = useFileDownload(file);
  const { have } = download;
  const detail = have === undefined ? size(file.size) : `${size(have)} of ${size(file.size)}`;
  return (
    <>
      <a class="file" {...download.link}>
        <FileLabel icon="download" name={name} detail={detail} />
        {have === undefined && <strong class="action">Save</strong>}
      </a>
      <DownloadStatus download={download} />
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
