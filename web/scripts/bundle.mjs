// Bundle each package's widgets into its own bundles/ folder: `npm run build`.
//
// A script bundle is a self-contained classic script that assigns its exports to consensusLab.NAME.

import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { build } from "esbuild";

// The entry point of each bundle, by the folder of the Python package that ships it.
const ENTRIES = {
  "../consensus_lab/widgets/bundles": {
    "fonts.css": "lab/fonts.css",
    "library.js": "lab/library.ts",
    "library.css": "lab/library.css",
    "page.js": "lab/hosts/page.ts",
    "saved_page.css": "lab/hosts/saved_page.css",
    "kernel.js": "lab/hosts/kernel.ts",
  },
  "../book/src/consensus_book/bundles": {
    "book.js": "book/book.ts",
    "book.css": "book/book.css",
    "editor.js": "book/editor/codemirror.ts",
    "python.js": "book/hosts/python.ts",
  },
};
const OPTIONS = {
  bundle: true,
  minify: true,
  target: ["safari16.4", "chrome111", "firefox115"],
  loader: { ".woff2": "dataurl" },
  legalComments: "none",
  metafile: true,
  write: false,
};

/** Return a comment with the license texts of the npm packages among a bundle's inputs. */
function formatLicenses({ inputs }) {
  const folders = Object.keys(inputs).flatMap(
    (path) => path.match(/.*node_modules\/(@[^/]+\/)?[^/]+/)?.[0] ?? [],
  );
  const texts = new Set(folders.map((folder) => readFileSync(join(folder, "LICENSE"), "utf8")));
  return texts.size ? `/*! ${[...texts].join("\n")}*/\n` : "";
}

/** Return the contents of a bundle and of its source map, by file name. */
async function bundle(entry, file, define) {
  const { outputFiles, metafile } = await build({
    ...OPTIONS,
    entryPoints: [entry],
    outfile: file,
    globalName: `consensusLab.${basename(file, ".js")}`,
    define,
    sourcemap: "external",
  });
  const [map, code] = outputFiles;
  return { [file]: code.text + formatLicenses(metafile), [`${file}.map`]: map.text };
}

const worker = await build({ ...OPTIONS, entryPoints: ["book/hosts/worker.ts"], format: "esm" });
const source = worker.outputFiles[0].text + formatLicenses(worker.metafile);
const define = { WORKER_SOURCE: JSON.stringify(source) };

for (const [folder, entries] of Object.entries(ENTRIES)) {
  const outputs = await Promise.all(
    Object.entries(entries).map(([file, entry]) => bundle(entry, file, define)),
  );
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder);
  for (const [file, text] of outputs.flatMap(Object.entries))
    writeFileSync(join(folder, file), text);
}
