// A resumable upload of files that are sent together. See uploads.go.
//
// Each step starts when the previous request ends, so a hidden tab continues at full speed although its timers are
// throttled. The browser streams a slice of a file from the disk, so the page never holds its content.
import { call, Refusal, refusalOf } from "./api";
import { requestURL } from "./auth";
import type { Memory } from "./memory";
import type { Picked } from "./picking";
import { escaped } from "./words";

/** idleTimeout aborts a request that makes no progress, in milliseconds. */
const idleTimeout = 45_000;
/** workers is how many files are uploaded concurrently. Browsers open at most six connections to a host. */
const workers = 3;
/** probeSize is the size of the first request after an error. Browsers hide the response to a large one that fails. */
const probeSize = 128 << 10;
/** maxStalls is how many attempts in a row may reach the host and still make no progress. */
const maxStalls = 5;
/** maxResumable is how many unfinished uploads the browser remembers across reloads. */
const maxResumable = 10;

/** A LocationPolicy mirrors locationPolicy in location.go. */
export type LocationPolicy = "remove" | "try" | "keep";

/** newKey does without crypto.randomUUID, which plain HTTP lacks. */
export const newKey = () => crypto.getRandomValues(new Uint32Array(4)).join("-");

/** fingerprint identifies a selection of files without reading them. Plain HTTP has no crypto.subtle. */
function fingerprint(files: Picked[]): string {
  let hash = 0n;
  for (const character of JSON.stringify(files.map(({ path, file }) => [path, file.size, file.lastModified]))) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(character.codePointAt(0) ?? 0)) * 0x100000001b3n);
  }
  return hash.toString(36);
}

export class Transfer {
  readonly size: number;
  /** located has the files that the host holds back because their location could not be removed. */
  located: string[] = [];
  isActive = false;
  /** hasAdvanced reports whether the last attempt reached the host, and found the upload further than before. */
  hasAdvanced = false;
  private key?: string;
  private readonly fingerprint: string;
  private sent: number[] = [];
  private confirmed = -1;
  private stalls = 0;
  /** requestSize starts unlimited, because a request in progress continues even if the browser freezes the tab. */
  private requestSize = Number.POSITIVE_INFINITY;
  private attempt = new AbortController();

  constructor(
    readonly files: Picked[],
    public location: LocationPolicy,
    private memory: Memory,
    private onChange: () => void,
  ) {
    this.size = files.reduce((sum, { file }) => sum + file.size, 0);
    this.fingerprint = fingerprint(files);
  }

  get sentBytes(): number {
    return this.sent.reduce((sum, bytes) => sum + bytes, 0);
  }

  /** run makes one attempt to upload what the host lacks, and to send it. */
  async run(conversation: string): Promise<void> {
    this.attempt = new AbortController();
    this.isActive = true;
    this.hasAdvanced = false;
    this.located = [];
    try {
      if (await this.resume()) {
        const queue = this.files.entries();
        await Promise.all(Array.from({ length: workers }, () => this.work(queue)));
        await this.send(conversation);
      }
      this.remember(undefined);
    } catch (error) {
      this.requestSize = probeSize;
      if (error instanceof Refusal) {
        this.stalls = 0;
      }
      throw error;
    } finally {
      this.attempt.abort();
      this.isActive = false;
    }
  }

  cancel() {
    this.attempt.abort();
    if (this.key) {
      this.remember(undefined);
      call(`api/uploads/${this.key}`, { method: "DELETE" }).catch(() => {}); // the host also expires it
    }
  }

  /** resume asks the host where to continue. It returns false if the files were already sent. */
  private async resume(): Promise<boolean> {
    const earlier = this.key ? undefined : this.remembered().find(([files]) => files === this.fingerprint)?.[1];
    this.key ??= earlier ?? newKey();
    this.remember(this.key);
    const files = this.files.map(({ path, file }) => ({ name: path, size: file.size, modified: file.lastModified }));
    const { offsets } = await this.ask<{ offsets?: number[] }>("PUT", "", JSON.stringify({ files }));
    if (!offsets && earlier) {
      this.key = newKey(); // the user wants to send the same files again
      return this.resume();
    }
    this.sent = offsets ?? [];
    this.stalls = this.sentBytes === this.confirmed ? this.stalls + 1 : 0;
    this.hasAdvanced = this.stalls === 0;
    this.confirmed = this.sentBytes;
    if (offsets && this.stalls >= maxStalls) {
      throw new Refusal("The upload is interrupted again and again. Check the network.");
    }
    this.onChange();
    return offsets !== undefined;
  }

  private async work(queue: Iterable<[number, Picked]>) {
    const { signal } = this.attempt;
    for (const [index, { path, file }] of queue) {
      for (let offset = this.sent[index] ?? 0; offset < file.size;) {
        const start = offset;
        const body = file.slice(start, Math.min(start + this.requestSize, file.size));
        const onProgress = (bytes: number) => {
          this.sent[index] = start + bytes;
          this.onChange();
        };
        try {
          await request("PATCH", `api/uploads/${this.key}/${index}?offset=${start}`, body, signal, onProgress);
        } catch (error) {
          throw (await isReadable(file)) ? error : new Refusal(`${escaped(path)} has changed or cannot be read.`);
        }
        onProgress(body.size);
        offset += body.size;
        this.requestSize *= 16;
      }
    }
  }

  private async send(conversation: string) {
    const query = new URLSearchParams({ conversation, location: this.location });
    const { sent, located = [] } = await this.ask<{ sent: boolean; located?: string[] }>("POST", `/send?${query}`);
    if (!sent) {
      this.located = located;
      const others = located.length > 1 ? ` and ${located.length - 1} more` : "";
      throw new Refusal(`The location could not be removed from ${located[0]}${others}.`);
    }
  }

  private async ask<T>(method: string, suffix: string, body?: string): Promise<T> {
    return JSON.parse(await request(method, `api/uploads/${this.key}${suffix}`, body, this.attempt.signal));
  }

  private remembered(): [fingerprint: string, key: string][] {
    return this.memory.get("uploads") ?? [];
  }

  /** remember stores the key, so that the upload resumes if the user picks the same files after a reload. */
  private remember(key: string | undefined) {
    const others = this.remembered().filter(([files]) => files !== this.fingerprint);
    this.memory.set("uploads", key ? [...others, [this.fingerprint, key]].slice(-maxResumable) : others);
  }
}

function isReadable(file: File): Promise<boolean> {
  const read = file.slice(0, 1).arrayBuffer();
  return read.then(
    () => true,
    () => false,
  );
}

/** request uses XMLHttpRequest, because fetch reports no upload progress. */
function request(
  method: string,
  path: string,
  body: Blob | string | undefined,
  signal: AbortSignal,
  onProgress?: (bytes: number) => void,
): Promise<string> {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const xhr = new XMLHttpRequest();
    const abort = () => xhr.abort();
    let idle = setTimeout(abort, idleTimeout);
    signal.addEventListener("abort", abort);
    xhr.upload.onprogress = (event) => {
      clearTimeout(idle);
      idle = setTimeout(abort, idleTimeout);
      onProgress?.(event.loaded);
    };
    xhr.onloadend = () => {
      clearTimeout(idle);
      signal.removeEventListener("abort", abort);
      // The host has restarted, or has received more than it reported. The next attempt asks it again.
      const isOutOfStep = xhr.status === 409 || (xhr.status === 404 && method === "PATCH");
      if (xhr.status === 200) {
        resolve(xhr.responseText);
      } else if (xhr.status === 0 || isOutOfStep) {
        reject(new Error("the upload was interrupted"));
      } else {
        reject(refusalOf(xhr.status, xhr.getResponseHeader("Content-Type"), xhr.responseText));
      }
    };
    xhr.open(method, requestURL(path));
    xhr.send(body);
  });
}
