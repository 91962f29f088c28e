import { mount } from "../../common/mount";
import "./base.css";
import "./frame.css";
import "./manage.css";
import "./messages.css";
import "./absence.css";
import "./files.css";
import "./composer.css";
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

const page = mount(<App />);
if (visualViewport) {
  fitKeyboard(page, visualViewport);
}
