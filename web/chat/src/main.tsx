import "../../shared/tokens.css";
import "./base.css";
import "./frame.css";
import "./messages.css";
import { render } from "preact";
import { App } from "./app";

/** fitKeyboard keeps the page above the keyboard of an iPhone, which covers a page and does not resize it. */
function fitKeyboard(page: HTMLElement, viewport: VisualViewport) {
  const fit = () => {
    const isCovered = viewport.scale === 1 && viewport.height < document.documentElement.clientHeight - 1;
    page.style.height = isCovered ? `${viewport.height}px` : "";
    page.style.top = isCovered ? `${viewport.offsetTop}px` : "";
  };
  viewport.addEventListener("resize", fit);
  viewport.addEventListener("scroll", fit);
}

const page = document.getElementById("page");
if (page) {
  page.replaceChildren();
  render(<App />, page);
  if (visualViewport) {
    fitKeyboard(page, visualViewport);
  }
}
