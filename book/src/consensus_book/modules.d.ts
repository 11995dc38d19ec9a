/** The book's additions to the modules that can be loaded by name. */
interface Modules {
    editor: { createEditor: CreateEditor };
    pyodide_client: typeof import("./hosts/pyodide_client.js");
}
