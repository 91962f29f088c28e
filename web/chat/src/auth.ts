// Authentication of requests. Guests and linked devices have a cookie. The own window has none, because browsers send
// cookies to every port of a host; it keeps its keys in the storage of its origin, and adds one to each URL.
import { Memory } from "./memory";

/** Keys mirrors windowKeys in window.go. */
export type Keys = { request: string; link: string };

const memory = new Memory("window");
let keys = memory.get<Keys>("keys");

// The keys change when the chat restarts. The tab that receives them signs the other tabs in again.
memory.watch("keys", () => location.reload());

export function setKeys(value: Keys) {
  keys = value;
  memory.set("keys", value);
}

function withKey(path: string, key: string | undefined): string {
  return key ? `${path}${path.includes("?") ? "&" : "?"}auth=${key}` : path;
}

/** requestURL authenticates a request that a script makes. The result must not appear in the document. */
export const requestURL = (path: string) => withKey(path, keys?.request);

/** linkURL authenticates an image or a download. Users can copy such a URL, so its key only allows reading files. */
export const linkURL = (path: string) => withKey(path, keys?.link);
