import { defineConfig, mergeConfig } from "vite";
import livePage from "./vite.config.ts";

// The page of zyre chat --web has its source beside its server. It is built here, with the tools,
// the colors and the icon of the live page.
const here = import.meta.dirname;

export default mergeConfig(
  livePage,
  defineConfig({
    root: `${here}/../../../internal/app/chat/web/page`,
    publicDir: `${here}/public`,
    resolve: { alias: { "live-page": `${here}/src` } },
    plugins: [
      {
        name: "packages-of-the-live-page",
        enforce: "pre",
        resolveId(name) {
          return /^preact($|\/)/.test(name) ? this.resolve(name, `${here}/package.json`) : null;
        },
      },
    ],
  }),
);
