import "../../shared/tokens.css";
import "./style.css";
import "./views.css";
import { render } from "preact";
import { App } from "./app";

render(<App />, document.getElementById("page")!);
