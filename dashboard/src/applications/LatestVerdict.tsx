import { Link } from "react-router";
import { ConfigStatus } from "../ui/ConfigStatus";
import { RelativeTime } from "../ui/time";
import { useUrlState } from "../ui/useUrlState";
import { ServerText } from "../ui/ServerText";
import { changeAddress, revisionOf, useRecentChanges } from "./api";
import { BakeNote } from "./BakeNote";

const IN_CANARY = ["rolling-out", "paused", "halted"];

/** What the latest verdict rests on, unless a rollout's picture or the timeline already says so. */
export function LatestVerdict({ namespace, app }: { namespace: string; app: string }) {
  const [tab] = useUrlState("tab");
  const change = useRecentChanges(namespace, app).find(({ why, bake }) => why ?? bake?.why);
  if (change === undefined || IN_CANARY.includes(change.outcome) || tab === "timeline") return null;
  return (
    <section aria-label="Latest verdict">
      <div className="application-heading">
        <h2>Latest verdict</h2>
        <ConfigStatus status={change.outcome} />
        <Link to={changeAddress(namespace, app, change)}>Revision {revisionOf(change)}</Link>
        <span className="muster-subtle">
          <RelativeTime at={change.at} />
        </span>
      </div>
      {change.why && (
        <p className="muster-message">
          <ServerText text={change.why} />
        </p>
      )}
      <BakeNote namespace={namespace} change={change} />
    </section>
  );
}
