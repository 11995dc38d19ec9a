// Keep the notebooks that a reader saved from an earlier edition in JupyterLite's file browser.
//
// JupyterLite stores a saved file, but not the folders above it, which it expects the site to list.
// The site lists only the current edition, so store the folders too. This runs before JupyterLite.
{
  const base = new URL("..", location.href).pathname;
  const request = indexedDB.open(`JupyterLite Storage - ${base}`);
  request.onupgradeneeded = () => request.transaction.abort(); // Nothing has been saved yet.
  request.onerror = (event) => event.preventDefault();
  request.onsuccess = ({ target: { result: database } }) => {
    if (database.objectStoreNames.contains("files"))
      addFolders(database.transaction("files", "readwrite").objectStore("files"));
    database.close();
  };

  function addFolders(files) {
    files.getAllKeys().onsuccess = ({ target: { result: paths } }) => {
      const now = new Date().toISOString();
      const folder = { type: "directory", writable: true, created: now, last_modified: now };
      const stored = new Set(paths);
      for (const names of paths.map((path) => path.split("/")))
        for (names.pop(); names.length; names.pop()) {
          const path = names.join("/");
          if (!stored.has(path)) files.put({ ...folder, name: names.at(-1), path }, path);
          stored.add(path);
        }
    };
  }
}
