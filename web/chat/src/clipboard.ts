/** copyText copies the text of an element, and reports whether that worked. If not, the text stays selected. */
export async function copyText(element: HTMLElement): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(element.textContent);
    return true;
  } catch {
    // Pages on plain HTTP have no navigator.clipboard, but may still copy a selection.
    getSelection()?.selectAllChildren(element);
    const isCopied = document.execCommand("copy");
    if (isCopied) {
      getSelection()?.removeAllRanges();
    }
    return isCopied;
  }
}
