import { useEffect, useState, useSyncExternalStore } from "react";
import { currentRevision } from "../api/http";
import { replay } from "../api/replay";
import { useLiveStream } from "../ui/live";
import { toEntries } from "./entries";
import { Tail, type Filter } from "./tail";

/** How many past revisions to replay, tried in order: a restarted node has less history. */
const REPLAY_REVISIONS = [1_000, 50] as const;
const REPLAYED_EVENTS_MAX = 10_000;

async function backfill(tail: Tail, signal: AbortSignal): Promise<void> {
  const revision = await currentRevision(signal);
  for (const count of REPLAY_REVISIONS) {
    const from = Math.max(0, revision - count);
    const events = await replay(from, revision, REPLAYED_EVENTS_MAX, signal);
    if (signal.aborted) return;
    if (events !== undefined) {
      tail.prepend(toEntries(events));
      return;
    }
  }
}

/** Tails the events of the whole cluster, starting with a replay of recent ones. */
export function useTail({ branch, namespace, text }: Filter) {
  const [tail] = useState(() => new Tail());
  const stream = useLiveStream();

  useEffect(() => {
    let backfilling = new AbortController();
    const startBackfill = () => {
      backfilling.abort();
      backfilling = new AbortController();
      // Live events are still shown if the replay fails.
      backfill(tail, backfilling.signal).catch(() => undefined);
    };
    const unsubscribe = stream.subscribe({
      changes: (events) => tail.add(toEntries(events, Date.now())),
      reset() {
        tail.clear();
        startBackfill();
      },
    });
    startBackfill();
    return () => {
      unsubscribe();
      backfilling.abort();
    };
  }, [tail, stream]);

  useEffect(() => tail.setFilter({ branch, namespace, text }), [tail, branch, namespace, text]);

  return { tail, view: useSyncExternalStore(tail.subscribe, tail.snapshot) };
}
