// Bundle each package's widgets into its own bundles/ folder: `npm run build`.
//
// A script bundle is a self-contained classic script that assigns its exports to consensusLab.NAME.

import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { build } from "esbuild";

const WIDGETS = "consensus_lab/widgets";
const BOOK = "book/src/consensus_book";
const ENTRIES = {
  [WIDGETS]: {
    "fonts.css": "fonts.css",
    "library.js": "library.ts",
    "library.css": "library.css",
    "page.js": "hosts/page.ts",
    "kernel.js": "hosts/kernel.ts",
  },
  [BOOK]: {
    "book.js": "book.ts",
    "book.css": "book.css",
    "editor.js": "grading/editor/codemirror.ts",
    "python.js": "hosts/python.ts",
  },
};
const OPTIONS = {
  bundle: true,
  minify: true,
  target: ["safari16.4", "chrome111", "firefox115"],
  loader: { ".woff2": "dataurl" },
  legalComments: "none",
  write: false,
};

/** Return a comment with the license texts of the npm packages among a bundle's inputs. */
function formatLicenses(inputs) {
  const folders = inputs.flatMap(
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
    metafile: true,
  });
  const [map, code] = outputFiles;
  const licenses = formatLicenses(Object.keys(metafile.inputs));
  return { [file]: code.text + licenses, [`${file}.map`]: map.text };
}

const worker = await build({ ...OPTIONS, entryPoints: [`${BOOK}/hosts/worker.ts`], format: "esm" });
const define = { WORKER_SOURCE: JSON.stringify(worker.outputFiles[0].text) };

for (const [root, entries] of Object.entries(ENTRIES)) {
  const outputs = await Promise.all(
    Object.entries(entries).map(([file, entry]) => bundle(join(root, entry), file, define)),
  );
  const folder = join(root, "bundles");
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder);
  for (const [file, text] of outputs.flatMap(Object.entries))
    writeFileSync(join(folder, file), text);
}
