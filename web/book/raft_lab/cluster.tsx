/* The servers on a ring, beside their logs. A server or a message opens a menu when it is clicked. */

import { useState } from "preact/hooks";
import { findGlyph, Picture, toTarget } from "#lab/panels/picture.tsx";
import { findBlockedLinks } from "#lab/scene/network.ts";
import type { Message } from "#lab/scene/types.ts";
import { useSize } from "#lab/ui/hooks.ts";
import { Notice } from "#lab/ui/notice.tsx";
import { Popup } from "#lab/ui/popup.tsx";
import { NARROW_WIDTH, type Target } from "#lab/views/view.ts";
import type { Action, LiveRun } from "./live_run.ts";
import { Logs, Tally } from "./logs.tsx";
import { MessageMenu, ServerMenu } from "./menus.tsx";

const SYMBOLS = { "?": "vote request", "•": "heartbeat", "+": "entries", "✓": "yes", "−": "no" };
const NEWS_TIME = 2.5; // how long a majority stays outlined, in simulated time
const HEIGHT = { wide: 380, narrow: 330 }; // pixels

interface Props {
  live: LiveRun;
}

export function Cluster({ live }: Props) {
  const { ref, width } = useSize();
  // The message is kept because the next excerpt numbers them differently.
  const [menu, setMenu] = useState<{ target: Target; message?: Message } | null>(null);
  const { nodeCount, messages } = live.run.value;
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
      <Ring
        live={live}
        height={HEIGHT[width < NARROW_WIDTH ? "narrow" : "wide"]}
        onSelect={(target) => setMenu(target && { target, message: messages[target.msg ?? -1] })}
      />
      <Tally live={live} />
      <Logs live={live} />
      <p class="cl-symbols">
        {Object.entries(SYMBOLS).map(([symbol, text]) => (
          <span>
            <i data-symbol={symbol}>{symbol}</i>
            {text}
          </span>
        ))}
      </p>
      <Notice tasks={live.tasks} />
      {menu && node < nodeCount && (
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

function Ring({
  live,
  height,
  onSelect,
}: Props & { height: number; onSelect(target: Target | null): void }) {
  const run = live.run.value;
  const frame = {
    u: live.time.value,
    isPlaying: live.player.playing.value,
    focus: {
      nodes: [],
      messages: [],
      fields: [],
      since: run.stepAt(live.time.value - NEWS_TIME),
    },
    cuts: findBlockedLinks(run.run, live.time.value),
  };
  return (
    <Picture
      run={run}
      timing={live.timing.value}
      frame={frame}
      display={{ view: "ring", fields: run.names.map(() => ["current_term"]), isDetailed: true }}
      maxHeight={height}
      onSelect={onSelect}
    />
  );
}
