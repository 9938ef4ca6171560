import { useEffect, useState, useSyncExternalStore } from "react";
import { get } from "../api/http";
import { replay } from "../api/replay";
import { useLiveStream } from "../ui/live";
import { tell } from "./stories";
import { Tail, type Filter } from "./tail";

/**
 * How many past revisions to replay. The second value is the fallback for a restarted node with
 * less history.
 */
const REPLAYED = [1_000, 50] as const;
const REPLAYED_EVENTS_MAX = 10_000;

async function fill(tail: Tail, signal: AbortSignal): Promise<void> {
  const { revision } = await get<{ revision: number }>("cluster", { signal });
  for (const count of REPLAYED) {
    const from = Math.max(0, revision - count);
    const events = await replay(from, revision, REPLAYED_EVENTS_MAX, signal);
    if (signal.aborted) return;
    if (events !== undefined) {
      tail.precede(tell(events));
      return;
    }
  }
}

/** Tails the events of the whole cluster, starting with a replay of recent ones. */
export function useTail({ branch, namespace, text }: Filter) {
  const [tail] = useState(() => new Tail());
  const stream = useLiveStream();

  useEffect(() => {
    let filling = new AbortController();
    const begin = () => {
      filling.abort();
      filling = new AbortController();
      // Live events are still shown if the replay fails.
      fill(tail, filling.signal).catch(() => undefined);
    };
    const unsubscribe = stream.subscribe({
      changes: (events) => tail.add(tell(events, Date.now())),
      reset() {
        tail.forget();
        begin();
      },
    });
    begin();
    return () => {
      unsubscribe();
      filling.abort();
    };
  }, [tail, stream]);

  useEffect(() => tail.narrow({ branch, namespace, text }), [tail, branch, namespace, text]);

  return { tail, shown: useSyncExternalStore(tail.subscribe, tail.shown) };
}
