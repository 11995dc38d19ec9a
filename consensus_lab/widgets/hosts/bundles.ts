/* What the hosts expect of the bundles. */

import type { createMount } from "../ui/mount.tsx";

export type Mount = ReturnType<typeof createMount>;
export type MountedWidget = ReturnType<Mount>;
