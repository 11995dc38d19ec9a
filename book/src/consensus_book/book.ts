/* The entry point of the `book` bundle: the book's questions, exercises and games. */

import { createMount } from "#widgets/ui/mount.tsx";

export const mount = createMount({
  // by the `kind` of the Python widget
});
