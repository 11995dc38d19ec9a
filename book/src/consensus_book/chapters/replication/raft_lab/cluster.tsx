/* The servers and their messages, each of which opens a menu when it is clicked. */

import { useRef, useState } from "preact/hooks";
import { findGlyph, Picture, toTarget } from "#widgets/panels/picture.tsx";
import type { Message } from "#widgets/scene/types.ts";
import { Notice } from "#widgets/ui/notice.tsx";
import { Popup } from "#widgets/ui/popup.tsx";
import type { Target } from "#widgets/views/view.ts";
import type { Action, LiveRun } from "./live.ts";
import { MessageMenu, ServerMenu } from "./menus.tsx";

const SYMBOLS = { "?": "vote request", "•": "heartbeat", "+": "entries", "✓": "yes", "−": "no" };
const NEWS_TIME = 7; // how long a majority stays outlined, in simulated time
const HEIGHT = 320; // pixels

interface Props {
  live: LiveRun;
}

export function Cluster({ live }: Props) {
  const ref = useRef<HTMLDivElement>(null);
  // The message is kept because the next excerpt numbers them differently.
  const [menu, setMenu] = useState<{ target: Target; message?: Message } | null>(null);
  const { n, messages } = live.run.value;
  const { node = 0 } = menu?.target ?? {};

  function act(action: Action) {
    setMenu(null);
    live.act(action);
  }
  return (
    <div
      ref={ref}
      class="cl-cluster"
      onPointerDown={({ target }) => toTarget(target)?.msg !== undefined && live.player.pause()}
    >
      <Logs
        live={live}
        onSelect={(target) => setMenu(target && { target, message: messages[target.msg ?? -1] })}
      />
      <p class="cl-symbols">
        {Object.entries(SYMBOLS).map(([symbol, text]) => (
          <span>
            <i data-symbol={symbol}>{symbol}</i>
            {text}
          </span>
        ))}
      </p>
      <Notice tasks={live.tasks} />
      {menu && node < n && (
        <Popup
          label={menu.message ? "Message" : "Server"}
          anchor={() => findGlyph(ref.current, menu.target)}
          onClose={() => setMenu(null)}
        >
          {menu.message ? (
            <MessageMenu live={live} message={menu.message} onAction={act} />
          ) : (
            <ServerMenu live={live} node={node} onAction={act} />
          )}
        </Popup>
      )}
    </div>
  );
}

function Logs({ live, onSelect }: Props & { onSelect(target: Target | null): void }) {
  const frame = {
    u: live.time.value,
    isPlaying: live.player.playing.value,
    focus: {
      nodes: [],
      messages: [],
      fields: [],
      since: live.run.value.stepAt(live.time.value - NEWS_TIME),
    },
    cuts: live.network.value.cut,
  };
  return (
    <Picture
      run={live.run.value}
      frame={frame}
      display={{ isDetailed: true }}
      maxHeight={HEIGHT}
      onSelect={onSelect}
    />
  );
}
