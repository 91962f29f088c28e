// Saving files. The host first fetches them from the mesh, so that the page can show progress and errors, which the
// browser's own download would hide.
import { useState } from "preact/hooks";
import { fetchToHost, reasonOf } from "./api";
import { linkURL } from "./auth";

/** A Remote is a file in the chat. Its ID is that of its message. */
export type Remote = { id: string; name: string; size: number };

export const filePath = (id: string) => `api/files/${id}`;
export const fileURL = (id: string) => linkURL(filePath(id));
export const previewURL = (id: string) => linkURL(`${filePath(id)}/preview`);

/** mayBlockDownloads is true where the browser may hold back a download: in Chromium, over plain HTTP. */
const mayBlockDownloads = !isSecureContext && /Chrom(e|ium)\//.test(navigator.userAgent);

export type Download = ReturnType<typeof useDownload>;

/** useDownload returns the attributes of a link that has the host fetch path, and then saves url. */
export function useDownload(path: string, url: string, name: string, size: number) {
  const [have, setHave] = useState<number>();
  const [failure, setFailure] = useState("");
  const [hasStarted, setStarted] = useState(false);
  const onClick = async (event: Event) => {
    event.preventDefault();
    if (have !== undefined) {
      return;
    }
    setFailure("");
    setHave(0);
    try {
      await fetchToHost(path, setHave);
      Object.assign(document.createElement("a"), { href: url, download: name }).click();
      setStarted(true);
    } catch (error) {
      setFailure(reasonOf(error));
    }
    setHave(undefined);
  };
  return { link: { href: url, download: name, onClick }, have, size, failure, hasStarted };
}

export const useFileDownload = ({ id, name, size }: Remote) => useDownload(filePath(id), fileURL(id), name, size);

export function DownloadStatus({ download }: { download: Download }) {
  const { have, size, failure, hasStarted } = download;
  if (have !== undefined) {
    return <progress aria-label="Fetched" max={size || 1} value={have} />;
  }
  if (failure) {
    return (
      <p class="failure" role="alert">
        {failure}
      </p>
    );
  }
  return hasStarted && mayBlockDownloads ? (
    <small class="note" role="status">
      If the browser blocks this download as insecure, open its downloads and choose <b>Keep</b>.
    </small>
  ) : null;
}
