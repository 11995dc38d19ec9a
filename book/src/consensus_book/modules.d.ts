/** The book's additions to the modules that can be loaded by name. */
interface Modules {
    editor: { createEditor: CreateEditor };
    exercise: typeof import("./exercises/exercise/exercise.js");
    pyodide_client: typeof import("./hosts/pyodide_client.js");
    puzzle: typeof import("./exercises/exercise/lazy/puzzle.js");
}
