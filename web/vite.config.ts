import { defineConfig } from "vite";

// Each page is built into the Go package that embeds it. Select the page with --mode.
const outDirs: Record<string, string> = {
  log: "../../zrelog/page/dist",
  chat: "../../cmd/internal/chat/web/dist",
};

export default defineConfig(({ mode }) => {
  const outDir = outDirs[mode];
  if (!outDir) {
    throw new Error(`unknown page "${mode}": pass --mode log or --mode chat`);
  }
  return {
    root: mode,
    base: "./",
    publicDir: "../common/public",
    build: {
      outDir,
      emptyOutDir: true,
      assetsInlineLimit: 0,
      modulePreload: { polyfill: false },
      license: { fileName: "licenses.md" },
      rollupOptions: {
        // File names contain no hash, so every build replaces the same files in git.
        output: {
          entryFileNames: "page.js",
          chunkFileNames: "[name].js",
          assetFileNames: "[name][extname]",
        },
      },
    },
    server: { proxy: { "/api": "http://127.0.0.1:8080" } },
  };
});
