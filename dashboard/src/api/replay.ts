import { EVENT_KINDS, parseEvent, streamUrl, type TreeEvent } from "./live";

/**
 * The server sends past events without pausing, but none for revisions that left the tree
 * unchanged. A pause this long therefore ends the replay.
 */
const IDLE_MILLIS = 700;

/**
 * Reads the events after revision `from` up to `to`. Of a long history, it keeps at least the
 * newest `max`. @returns undefined if the node no longer has these events
 */
export function replay(
  from: number,
  to: number,
  max: number,
  signal: AbortSignal,
): Promise<readonly TreeEvent[] | undefined> {
  const source = new EventSource(streamUrl(from));
  const found: TreeEvent[] = [];
  return new Promise((resolve) => {
    let idleTimer: ReturnType<typeof setTimeout> | undefined;
    const end = (result: readonly TreeEvent[] | undefined) => {
      clearTimeout(idleTimer);
      source.close();
      resolve(result);
    };
    const restartIdleTimer = () => {
      clearTimeout(idleTimer);
      idleTimer = setTimeout(() => end(found), IDLE_MILLIS);
    };
    for (const kind of EVENT_KINDS) {
      source.addEventListener(kind, (event: MessageEvent<string>) => {
        const change = parseEvent(kind, event);
        if (change.revision <= to) found.push(change);
        if (found.length >= 2 * max) found.splice(0, found.length - max);
        if (Number(event.lastEventId) >= to) end(found);
        else restartIdleTimer();
      });
    }
    source.addEventListener("bookmark", () => end(found));
    source.onopen = restartIdleTimer;
    source.onerror = () => end(undefined);
    signal.addEventListener("abort", () => end(undefined));
  });
}
