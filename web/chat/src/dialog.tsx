import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { IconButton } from "./icon";

type Props = { title: string; kind?: "sheet" | "drawer" | "viewer"; onClose(): void; children: ComponentChildren };

/** dialogEntry marks the entry in the browser's history that lets Back close a dialog. */
const dialogEntry = "dialog";

// A dialog that is closed in another way leaves its entry for the next one, because removing it takes
// time, in which that one may open. So Back goes one step further if it finds nothing to close.
addEventListener("popstate", ({ state }) => {
  const open = document.querySelector<HTMLDialogElement>("dialog[open]");
  if (open) {
    open.close();
  } else if (state !== dialogEntry) {
    history.back();
  }
});

/** A Dialog is modal while it is drawn. Escape, a phone's back button and a tap beside it close it. */
export function Dialog({ title, kind = "sheet", onClose, children }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const close = () => dialog.current?.close();
  useLayoutEffect(() => {
    const element = dialog.current;
    if (history.state !== dialogEntry) {
      history.pushState(dialogEntry, "");
    }
    element?.showModal();
    element?.querySelector<HTMLElement>("input, .solid")?.focus();
    return () => element?.close(); // gives the focus back
  }, []);
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: The browser closes a dialog on Escape.
    <dialog
      ref={dialog}
      class={kind}
      aria-label={title}
      onClose={(event) => event.currentTarget.isConnected && onClose()} // not for one that was replaced
      onClick={(event) => event.target === dialog.current && close()}
    >
      <div class="inside">
        <header>
          <h2 dir="auto">{title}</h2>
          <IconButton icon="close" label="Close" onClick={close} />
        </header>
        {children}
      </div>
    </dialog>
  );
}
