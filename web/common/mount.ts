import "./tokens.css";
import "./base.css";
import { type ComponentChild, render } from "preact";

/**
 * mount replaces the content of the element #page with an application, and returns that element.
 * Import it before a page's own styles, so that those override the shared ones.
 */
export function mount(app: ComponentChild): HTMLElement {
  const page = document.getElementById("page");
  if (!page) {
    throw new Error("index.html has no element #page");
  }
  page.replaceChildren();
  render(app, page);
  return page;
}
