import { useEffect, useState } from "react";
import { Link } from "react-router";
import { describeAction } from "../api/changes";
import type { Schemas } from "../api/http";
import { When } from "../ui/time";
import { useInstance, useRelease } from "./api";
import { addressOf, type Story } from "./stories";

/** Rows that scroll past within this time fetch no details. */
const SETTLED_MILLIS = 300;

function useSettled(): boolean {
  const [settled, setSettled] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(true), SETTLED_MILLIS);
    return () => clearTimeout(timer);
  }, []);
  return settled;
}

/** Describes a tail entry. Its author and reason are fetched once the row stays visible. */
export function StoryLine({ story }: { story: Story }) {
  const settled = useSettled();
  const release = useRelease(story, settled).data;
  const instance = useInstance(story, settled).data;
  const told = release ? describeAction(release) : instance ? stateOf(instance, story) : story.deed;
  const why = release?.message ?? (instance && reasonOf(instance));
  return (
    <>
      <Link to={addressOf(story)}>{story.subject}</Link> {told}
      {release && release.author !== "" && ` by ${release.author}`}
      {why && <span className="muster-subtle">: {why}</span>}
    </>
  );
}

function stateOf(instance: Schemas["InstanceDetail"], story: Story): string {
  if (story.deed === "registered") return story.deed;
  if (instance.maintenance !== undefined) return "is in maintenance";
  return instance.draining ? "is draining" : `is ${instance.health}`;
}

function reasonOf(instance: Schemas["InstanceDetail"]): string | undefined {
  if (instance.maintenance !== undefined) return instance.maintenance;
  if (instance.draining || instance.health === "passing") return undefined;
  return instance.history.at(-1)?.reason;
}

/** Shows when an entry happened. Of replayed entries, only releases have a known time. */
export function StoryTime({ story }: { story: Story }) {
  const settled = useSettled();
  const at = useRelease(story, settled && story.heardMillis === undefined).data?.at;
  const known = story.heardMillis ?? at;
  return known === undefined ? (
    <span className="muster-subtle" title="Before this page was opened">
      earlier
    </span>
  ) : (
    <When at={known} />
  );
}
