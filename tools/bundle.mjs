// Bundle each package's widgets into its own bundles/ folder: `npm run build`.
//
// Each module that is loaded by name becomes one file. Common code goes into shared.js, which the
// other bundles import and hosts/loader.js resolves at run time.

import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { build } from "esbuild";

const WIDGETS = "consensus_lab/widgets";
const BOOK = "book/src/consensus_book";

async function bundle(entryPoints, options) {
    const { outputFiles } = await build({
        entryPoints,
        entryNames: "[name]",
        outdir: "bundles",
        bundle: true,
        minify: true,
        format: "esm",
        loader: { ".css": "text" },
        sourcemap: "external",
        write: false,
        ...options,
    });
    return outputFiles;
}

/** Return the license texts of CodeMirror and its dependencies, which the editor must include. */
function readEditorLicenses() {
    const { packages } = JSON.parse(readFileSync("package-lock.json", "utf8"));
    const paths = new Set(Object.keys(packages).filter((path) => path.includes("@codemirror/")));
    for (const path of paths)
        for (const name in packages[path].dependencies) paths.add(`node_modules/${name}`);
    const texts = [...paths].map((path) => readFileSync(join(path, "LICENSE"), "utf8"));
    return [...new Set(texts)].join("\n");
}

/** Keep shared/ external, with one import per module. esbuild would emit one per importing file. */
const externalShared = {
    name: "external-shared",
    setup({ onResolve, onLoad }) {
        onResolve({ filter: /\/shared\/\w+\.js$/ }, ({ path, namespace }) =>
            namespace === "shared"
                ? { external: true }
                : { path: basename(path), namespace: "shared" },
        );
        onLoad({ filter: /./, namespace: "shared" }, async ({ path }) => {
            const names = Object.keys(await import(`../${WIDGETS}/shared/${path}`));
            return { contents: `export { ${names} } from "../shared/${path}";` };
        });
    },
};

/** Bundle the sources under `root`, and add the `extra` outputs. */
async function bundlePackage(root, extra = []) {
    const sources = readdirSync(root, { recursive: true })
        .map((path) => path.replaceAll("\\", "/"))
        .filter((path) => !path.startsWith("bundles/"))
        .sort();
    const find = (pattern) =>
        sources.filter((path) => pattern.test(path)).map((path) => join(root, path));

    const overlays = find(/^stage\/overlays\/(\w+)\/\1\.js$/);
    const outputs = await Promise.all([
        bundle(find(/^shared\/shared\.js$/)),
        bundle(find(/^hosts\/(?!(link_target|loader|mount)\.)\w+\.js$/)),
        bundle(find(/^hosts\/mount\.js$/), { format: "iife" }),
        bundle(find(/^(?!shared)(?:\w+\/)*(\w+)\/(\1|lazy\/\w+)\.js$/), {
            define: { OVERLAYS: JSON.stringify(overlays.map((path) => basename(path, ".js"))) },
            plugins: [externalShared],
        }),
        bundle(find(/^(?!stage\/overlays).*\.css$/), { loader: {} }),
        ...extra,
    ]);

    const folder = join(root, "bundles");
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder);
    for (const { path, contents } of outputs.flat())
        writeFileSync(join(folder, basename(path)), contents);
}

await bundlePackage(WIDGETS);
await bundlePackage(BOOK, [
    bundle(["tools/editor.js"], { banner: { js: `/*! ${readEditorLicenses()} */` } }),
]);
