// Parts that the dialogs for devices, guests and rooms share.
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { type Frame, type Link, type Request, reasonOf } from "./api";
import type { Chat } from "./chat";
import { copyText } from "./clipboard";
import { Icon } from "./icon";

/** useRequests returns a function that sends a request, and an element that shows why the last one failed. */
export function useRequests(chat: Chat) {
  const [reason, setReason] = useState("");
  const ask = async (request: Request): Promise<Frame | undefined> => {
    setReason("");
    try {
      return await chat.connection.ask(request);
    } catch (error) {
      setReason(reasonOf(error));
      return undefined;
    }
  };
  const failure = reason && (
    <p class="failure" role="alert">
      {reason}
    </p>
  );
  return { ask, failure };
}

type QuestionProps = { action: string; onConfirm(): void; onCancel(): void; children: ComponentChildren };

/** A Question warns of an action that cannot be undone, and asks for a confirmation. */
export function Question({ action, onConfirm, onCancel, children }: QuestionProps) {
  const choices = useRef<HTMLDivElement>(null);
  useEffect(() => {
    choices.current?.scrollIntoView({ block: "nearest" });
  }, []);
  return (
    <>
      <p class="caution" role="alert">
        {children}
      </p>
      <div class="choices" ref={choices}>
        <button type="button" class="button" onClick={onCancel}>
          Cancel
        </button>
        <button type="button" class="button solid danger" onClick={onConfirm}>
          {action}
        </button>
      </div>
    </>
  );
}

/** quietZone is the light border of a QR code, in modules. */
const quietZone = 4;

/** LinkCode shows a link as a QR code and as text. The code is black on white in any theme, which scanners need. */
export function LinkCode({ link: { urls, code } }: { link: Link }) {
  const text = useRef<HTMLElement>(null);
  const [copied, setCopied] = useState<string>();
  const side = code.size + 2 * quietZone;
  const copy = async () => text.current && (await copyText(text.current)) && setCopied(urls[0]);
  return (
    <div class="link-code">
      <svg viewBox={`${-quietZone} ${-quietZone} ${side} ${side}`} role="img" aria-label="QR code of the link">
        <path d={code.path} />
      </svg>
      <div class="address">
        <code ref={text}>{urls[0]}</code>
        <button type="button" class="button" aria-live="polite" onClick={copy}>
          {copied === urls[0] ? "Copied" : "Copy"}
        </button>
      </div>
      {urls.length > 1 && (
        <details>
          <summary>Links for other networks</summary>
          {urls.slice(1).map((url) => (
            <code key={url}>{url}</code>
          ))}
        </details>
      )}
    </div>
  );
}

export function Warnings({ link }: { link?: Link }) {
  if (!link?.warnings) {
    return null;
  }
  return (
    <ul class="cautions">
      {link.warnings.map((warning) => (
        <li key={warning} class="warning">
          <Icon name="unlocked" />
          <span>{warning}</span>
        </li>
      ))}
    </ul>
  );
}
