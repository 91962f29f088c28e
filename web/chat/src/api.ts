// What the server sends (see views.go and socket.go), and the requests that go beside the WebSocket.
import { linkURL, requestURL } from "./auth";

export type Seat = { guest: string; seated: boolean; host: string };

export type Who = {
  conversation: string;
  id: string;
  name: string;
  note?: string;
  proved?: boolean;
  doubtful?: boolean;
};

export type Person = Who & { here: boolean; isHost?: boolean; rooms?: string[] };
export type Room = { conversation: string; name: string };

export const isWhisper = (conversation: string) => conversation.startsWith("@");

export type Presence = {
  self: Who;
  host: string;
  rooms: Room[];
  people: Person[];
  days: number;
  maxText: number;
  maxFile: number;
};

export type Attached = { name: string; size: number };
export type WhisperState = "waiting" | "held" | "delivered" | "sent" | "failed";

export type Message = {
  id: string;
  conversation: string;
  order: number;
  time: number;
  from: Who;
  to?: Who;
  text: string;
  file?: Attached;
  own?: boolean;
  passedOn?: boolean;
  state?: WhisperState;
  reason?: string;
};

/** A Summary describes a conversation. alert is its newest unread whisper or mention. */
export type Summary = { last: number; unread: number; with?: Who; alert?: Message };

/** A Place in a conversation is a message, or the end of all messages of an order. */
export type Place = { order: number; message?: string };

export type Request =
  | { do: "say"; conversation: string; key: string; text: string }
  | { do: "rename" | "search"; text: string }
  | ({ do: "read"; conversation: string; before: number; after: number } & Place)
  | { do: "summarize"; read: Record<string, number> };

export type Frame = {
  presence?: Presence;
  messages?: Message[];
  stale?: boolean;
  dismissed?: boolean;
  stopped?: boolean;
  reply?: number;
  more?: boolean;
  error?: string;
  retry?: boolean;
  hasOlder?: boolean;
  hasNewer?: boolean;
  summaries?: Record<string, Summary>;
};

/** A Refusal is the server's answer. Any other error means that no answer has come. */
export class Refusal extends Error {
  constructor(
    reason: string,
    readonly retry = false,
  ) {
    super(reason.trim());
  }
}

export function reasonOf(error: unknown): string {
  return error instanceof Refusal ? error.message : "The chat does not answer. Check the network, and try again.";
}

/** mayPass reports whether the same request could succeed later. A proxy answers 502 to 504 for a chat that is off. */
const mayPass = (status: number) => [429, 502, 503, 504].includes(status);

async function call(path: string, init: RequestInit): Promise<Response> {
  const response = await fetch(requestURL(path), init);
  if (!response.ok) {
    throw new Refusal(await response.text(), mayPass(response.status));
  }
  return response;
}

export async function getSeat(signal?: AbortSignal): Promise<Seat> {
  return (await call("api/seat", { signal })).json();
}

export async function takeSeat(name: string): Promise<Seat> {
  return (await call("api/seat", { method: "POST", body: JSON.stringify({ name }) })).json();
}

export const fileAddress = (message: Message) => linkURL(`api/files/${message.id}`);

/** fetchToHost resolves when the host's computer has the attachment of a message. */
export async function fetchToHost(message: Message, onProgress: (bytes: number) => void): Promise<void> {
  const response = await call(`api/files/${message.id}`, { method: "POST" });
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  for (;;) {
    const piece = await reader?.read();
    if (!piece || piece.done) {
      throw new Error("the answer has broken off");
    }
    const lines = (rest + piece.value).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) {
      const progress: { have?: number; done?: boolean; error?: string } = JSON.parse(line);
      if (progress.error) {
        throw new Refusal(progress.error);
      }
      if (progress.done) {
        return;
      }
      onProgress(progress.have ?? 0);
    }
  }
}

/** stallTime is how long an upload may move nothing, in milliseconds. */
const stallTime = 45_000;

type Upload = { conversation: string; key: string; file: File; signal: AbortSignal };

/** upload sends a file. It uses XMLHttpRequest, because fetch reports no progress. */
export function upload({ conversation, key, file, signal }: Upload, onProgress: (bytes: number) => void) {
  return new Promise<void>((resolve, reject) => {
    const request = new XMLHttpRequest();
    const abort = () => request.abort();
    let stall = setTimeout(abort, stallTime);
    signal.addEventListener("abort", abort);
    request.upload.onprogress = (event) => {
      clearTimeout(stall);
      stall = setTimeout(abort, stallTime);
      onProgress(event.loaded);
    };
    request.onloadend = () => {
      clearTimeout(stall);
      if (request.status === 200) {
        resolve();
      } else if (request.status === 0) {
        reject(new Error("the upload has broken off"));
      } else {
        reject(new Refusal(request.responseText, mayPass(request.status)));
      }
    };
    request.open("POST", requestURL(`api/files?${new URLSearchParams({ conversation, key, name: file.name })}`));
    request.send(file);
  });
}
