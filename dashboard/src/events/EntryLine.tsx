import { useEffect, useState } from "react";
import { Link } from "react-router";
import { describeAction } from "../api/changes";
import type { Schemas } from "../api/http";
import { RelativeTime } from "../ui/time";
import { useInstance, useRelease } from "./api";
import { entryAddress, type TailEntry } from "./entries";

/** Rows that scroll past within this time fetch no details. */
const SETTLE_MILLIS = 300;

function useSettled(): boolean {
  const [settled, setSettled] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(true), SETTLE_MILLIS);
    return () => clearTimeout(timer);
  }, []);
  return settled;
}

/** Describes a tail entry. Its author and reason are fetched once the row stays visible. */
export function EntryLine({ entry }: { entry: TailEntry }) {
  const settled = useSettled();
  const release = useRelease(entry, settled).data;
  const instance = useInstance(entry, settled).data;
  const action = release
    ? describeAction(release)
    : instance
      ? stateOf(instance, entry)
      : entry.action;
  const reason = release?.message ?? (instance && reasonOf(instance));
  return (
    <>
      <Link to={entryAddress(entry)}>{entry.subject}</Link> {action}
      {release && release.author !== "" && ` by ${release.author}`}
      {reason && <span className="muster-subtle">: {reason}</span>}
    </>
  );
}

function stateOf(instance: Schemas["InstanceDetail"], entry: TailEntry): string {
  if (entry.action === "registered") return entry.action;
  if (instance.maintenance !== undefined) return "is in maintenance";
  return instance.draining ? "is draining" : `is ${instance.health}`;
}

function reasonOf(instance: Schemas["InstanceDetail"]): string | undefined {
  if (instance.maintenance !== undefined) return instance.maintenance;
  if (instance.draining || instance.health === "passing") return undefined;
  return instance.history.at(-1)?.reason;
}

/** Shows when an entry happened. Of replayed entries, only releases have a known time. */
export function EntryTime({ entry }: { entry: TailEntry }) {
  const settled = useSettled();
  const at = useRelease(entry, settled && entry.receivedMillis === undefined).data?.at;
  const time = entry.receivedMillis ?? at;
  return time === undefined ? (
    <span className="muster-subtle" title="Before this page was opened">
      earlier
    </span>
  ) : (
    <RelativeTime at={time} />
  );
}
