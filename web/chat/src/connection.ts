import { type Frame, getSeat, type Message, Refusal, type Request, type Role } from "./api";
import { requestURL } from "./auth";

// Times in milliseconds. The server sends a frame at least every eight seconds.
const silenceTime = 20_000;
const freshTime = 10_000;
const answerTime = 3_000;
const firstDelay = 250;
const longestDelay = 3_000;

/** tryAgainLater is the code with which the server closes a WebSocket that is over a limit. */
const tryAgainLater = 1013;

const stopped = "The host’s chat has ended or is restarting. What you write is sent when it is back.";
const ownStopped = "The chat is not running. Start it with zyre chat --open; what you write is sent then.";

export type Ending = "dismissed" | "revoked" | "outdated" | "quit" | "switched";

type Listener = {
  /** onOpen is called before the first frame of each WebSocket. */
  onOpen(): void;
  /** onFrame receives the frames that are not replies. */
  onFrame(frame: Frame): void;
  /** onLost gets the server's reason, if it has given one. */
  onLost(reason: string): void;
  onEnd(ending: Ending): void;
  /** isSilent reports whether the chat should show desktop notifications instead of this page. */
  isSilent(): boolean;
};

type Question = { messages: Message[]; resolve(reply: Frame): void; reject(error: Error): void };

/** A Connection keeps a WebSocket to the server open for as long as the guest has a seat. */
export class Connection {
  private socket?: WebSocket;
  private attempt = new AbortController();
  private timer?: number;
  private delay = firstDelay;
  private heardAt = 0;
  private sentAt = 0;
  private lastID = 0;
  private questions = new Map<number, Question>();
  private hasEnded = false;
  private hasServerStopped = false;
  private isQuitting = false;

  constructor(
    private guest: string,
    private role: Role,
    private listener: Listener,
  ) {
    addEventListener("online", () => this.connect());
    addEventListener("offline", () => role !== "owner" && this.retry()); // loopback needs no network
    for (const type of ["focus", "blur"]) {
      addEventListener(type, () => this.isOpen && this.send({})); // updates isSilent
    }
    addEventListener("pagehide", () => this.drop());
    addEventListener("pageshow", (event) => event.persisted && this.wake());
    document.addEventListener("freeze", () => this.drop());
    document.addEventListener("resume", () => this.wake());
    document.addEventListener("visibilitychange", () => (document.hidden ? this.rest() : this.wake()));
  }

  get isOpen(): boolean {
    return this.socket?.readyState === WebSocket.OPEN;
  }

  /** connect replaces the WebSocket. It asks for the seat first, because a WebSocket hides why it was refused. */
  async connect() {
    this.drop();
    if (this.hasEnded) {
      return;
    }
    const { signal } = this.attempt;
    this.schedule(freshTime, () => this.retry());
    try {
      const seat = await getSeat(signal);
      if (this.role === "owner" && seat.guest !== this.guest) {
        this.end("switched"); // what was written for one mesh must not be sent to another
      } else if (seat.seated) {
        this.open(signal);
      } else {
        this.end("dismissed");
      }
    } catch (error) {
      if (error instanceof Refusal && !error.retry) {
        this.end("outdated");
      } else if (!signal.aborted) {
        this.retry();
      }
    }
  }

  /** ask resolves with the reply to a request. */
  ask(request: Request): Promise<Frame> {
    return new Promise((resolve, reject) => {
      if (!this.isOpen) {
        reject(new Error("offline"));
        return;
      }
      this.lastID++;
      this.questions.set(this.lastID, { messages: [], resolve, reject });
      this.send({ ...request, id: this.lastID });
    });
  }

  /** quit ends the chat itself. The connection may close before the reply arrives. */
  async quit() {
    this.isQuitting = this.isOpen;
    try {
      await this.ask({ do: "quit" });
    } catch (error) {
      if (error instanceof Refusal || !this.isQuitting) {
        this.isQuitting = false;
        throw error;
      }
    }
  }

  private open(signal: AbortSignal) {
    signal.throwIfAborted();
    const socket = new WebSocket(new URL(requestURL("api/socket"), location.href).href.replace(/^http/, "ws"));
    socket.addEventListener("message", () => this.listener.onOpen(), { signal, once: true });
    socket.addEventListener("message", (event) => this.receive(JSON.parse(event.data)), { signal });
    socket.addEventListener("close", (event) => this.retry(event.code === tryAgainLater ? event.reason : ""), {
      signal,
    });
    this.socket = socket;
  }

  private send(request: object) {
    this.sentAt = Date.now();
    this.socket?.send(JSON.stringify({ ...request, silent: this.listener.isSilent() }));
  }

  private receive(frame: Frame) {
    this.heardAt = Date.now();
    this.hasServerStopped = frame.stopped ?? false;
    this.delay = firstDelay;
    this.schedule(silenceTime, () => this.retry());
    if (Math.abs(this.heardAt - this.sentAt) > answerTime) {
      this.send({}); // a sign of life, which a sleeping page cannot give
    }
    if (frame.dismissed) {
      this.end("dismissed");
    } else if (frame.revoked) {
      this.end("revoked");
    } else if (frame.switching) {
      this.end("switched");
    } else if (frame.stopped && this.isQuitting) {
      this.end("quit");
    } else if (frame.stopped) {
      this.retry();
    } else if (frame.reply) {
      this.receiveReply(frame.reply, frame);
    } else {
      this.listener.onFrame(frame);
    }
  }

  private receiveReply(id: number, frame: Frame) {
    const question = this.questions.get(id);
    question?.messages.push(...(frame.messages ?? []));
    if (!question || frame.more) {
      return;
    }
    this.questions.delete(id);
    if (frame.error) {
      question.reject(new Refusal(frame.error, frame.retry));
    } else {
      question.resolve({ ...frame, messages: question.messages });
    }
  }

  private schedule(delay: number, action: () => void) {
    clearTimeout(this.timer);
    this.timer = setTimeout(action, delay);
  }

  /** drop closes the WebSocket, and fails the pending requests. */
  private drop() {
    clearTimeout(this.timer);
    this.attempt.abort();
    this.attempt = new AbortController();
    this.socket?.close();
    this.socket = undefined;
    for (const question of this.questions.values()) {
      question.reject(new Error("offline"));
    }
    this.questions.clear();
  }

  private retry(reason = "") {
    this.drop();
    const guess = this.hasServerStopped ? stopped : "";
    this.listener.onLost(reason || (this.role === "owner" ? ownStopped : guess));
    this.schedule(this.delay, () => this.connect());
    this.delay = Math.min(2 * this.delay, longestDelay);
  }

  /** rest marks the guest as offline while the page is hidden on a phone, so that their whispers are queued. */
  private rest() {
    if (matchMedia("(pointer: coarse)").matches) {
      this.drop();
    }
  }

  /** wake replaces a WebSocket that may have died while the device slept. */
  private wake() {
    if (!this.isOpen || Date.now() - this.heardAt > freshTime) {
      this.connect();
    }
  }

  private end(ending: Ending) {
    this.hasEnded = true;
    this.drop();
    this.listener.onEnd(ending);
  }
}
