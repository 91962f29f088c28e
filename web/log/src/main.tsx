import { mount } from "../../common/mount";
import "./style.css";
import "./player.css";
import "./sizes.css";
import "./tiles.css";
import "./views.css";
import "./explore/explore.css";
import "./explore/line.css";
import { App } from "./app";

mount(<App />);
