import { API } from "./http";
import { KINDS, parseEvent, type TreeEvent } from "./live";

/**
 * The server sends past events without pausing, but none for revisions that left the tree
 * unchanged. A pause this long therefore ends the replay.
 */
const SILENCE_MILLIS = 700;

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
  const source = new EventSource(new URL(`tree?recursive=true&from=${from}`, API).href);
  const found: TreeEvent[] = [];
  return new Promise((resolve) => {
    let silence: ReturnType<typeof setTimeout> | undefined;
    const end = (answer: readonly TreeEvent[] | undefined) => {
      clearTimeout(silence);
      source.close();
      resolve(answer);
    };
    const awaitMore = () => {
      clearTimeout(silence);
      silence = setTimeout(() => end(found), SILENCE_MILLIS);
    };
    for (const kind of KINDS) {
      source.addEventListener(kind, (event: MessageEvent<string>) => {
        const change = parseEvent(kind, event);
        if (change.revision <= to) found.push(change);
        if (found.length >= 2 * max) found.splice(0, found.length - max);
        if (Number(event.lastEventId) >= to) end(found);
        else awaitMore();
      });
    }
    source.addEventListener("bookmark", () => end(found));
    source.onopen = awaitMore;
    source.onerror = () => end(undefined);
    signal.addEventListener("abort", () => end(undefined));
  });
}
