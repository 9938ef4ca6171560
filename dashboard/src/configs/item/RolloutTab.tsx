import { Alert, Progress } from "@patternfly/react-core";
import { Link } from "react-router";
import { requestAddress } from "../../ui/addresses";
import { CodeDiff } from "../../ui/code/Code";
import { KeyAlerts } from "../../ui/KeyAlerts";
import { formatCount, formatNumber } from "../../ui/numbers";
import { RelativeTime } from "../../ui/time";
import { languageOf } from "../formats";
import { useCanPublish } from "../permissions";
import { awaitedBy } from "../../ui/rollout/awaited";
import { ChangeUse } from "../../ui/rollout/ChangeUse";
import { NextStep } from "../../ui/rollout/NextStep";
import { RolloutActions } from "../../ui/rollout/RolloutActions";
import { RolloutState } from "../RolloutState";
import { hasContent, useContent, type Release } from "./api";
import type { ItemId } from "../../api/items";
import { ServerText } from "../../ui/ServerText";
import { waitingTitle } from "../../api/rollouts";
import { TargetingTest } from "./TargetingTest";
import { Secret } from "./Secret";
import { useFailures, type Rollout } from "./rollout";

/** Shows a canary rollout's progress and failures, with the actions that control it. */
export function RolloutTab({
  id,
  newest,
  detail,
}: {
  id: ItemId;
  /** Undefined if the rollout creates the item. */
  newest: Release | undefined;
  detail: Rollout;
}) {
  const { rollout, received, applied, needsRestart, failed } = detail;
  const canPublish = useCanPublish(id);
  const isHalted = rollout.state === "halted";
  return (
    <div className="item-stack">
      <div className="item-bar">
        <RolloutState rollout={rollout} />
        <span className="muster-subtle">
          started <RelativeTime at={rollout.begun} />
          {rollout.author !== "" && ` by ${rollout.author}`}
        </span>
        <span className="muster-spacer" />
        {rollout.request === undefined ? (
          canPublish && <RolloutActions namespace={id.namespace} rollout={rollout} />
        ) : (
          <span>
            Part of{" "}
            <Link to={requestAddress(id.namespace, rollout.request)}>
              change request {rollout.request}
            </Link>
            , which rolls out as a whole
          </span>
        )}
      </div>
      {rollout.message !== "" && <p className="muster-message">{rollout.message}</p>}
      {rollout.why !== undefined && (
        <Alert
          isInline
          component="p"
          variant={isHalted ? "danger" : "warning"}
          title={
            isHalted ? "Rollout halted" : rollout.waiting ? waitingTitle(rollout) : "Rollout paused"
          }
        >
          <ServerText text={rollout.why} />
        </Alert>
      )}
      <KeyAlerts reports={[detail]} />
      <RolloutTargets detail={detail} />
      <ChangeUse rollout={rollout} applications={detail.applications} />
      {rollout.service && (
        <p>
          Service: <b>{rollout.service}</b>
        </p>
      )}
      <p>
        {formatCount(applied, "client")} applied the canary,{" "}
        {received > 0 && `${formatNumber(received)} received it without a report, `}
        {needsRestart > 0 && `${formatNumber(needsRestart)} need a ${awaitedBy(detail)}, `}
        {formatNumber(failed)} failed.{" "}
        {rollout.state === "running" && !rollout.waiting && <NextStep rollout={rollout} />}
      </p>
      <Failures id={id} detail={detail} />
      <TargetingTest id={id} />
      <Secret id={id} isSecret={newest?.secret === true}>
        <CanaryDiff id={id} newest={newest} detail={detail} />
      </Secret>
    </div>
  );
}

function CanaryDiff({
  id,
  newest,
  detail,
}: {
  id: ItemId;
  newest: Release | undefined;
  detail: Rollout;
}) {
  const published = useContent(id, newest).data;
  const isDeletion = detail.rollout.delete;
  const canary = isDeletion ? "" : detail.content;
  if (published?.text === undefined || canary === undefined) return null;
  return (
    <CodeDiff
      before={{ title: hasContent(newest) ? "Published" : "Does not exist", text: published.text }}
      after={{ title: isDeletion ? "Canary: deleted" : "Canary", text: canary }}
      language={languageOf(detail.rollout.contentType, id.name)}
    />
  );
}

/** Shows which clients the rollout targets. */
function RolloutTargets({ detail: { rollout, targets } }: { detail: Rollout }) {
  const { state, percent, where } = rollout;
  const named = [...targets, ...rollout.addresses].join(", ");
  if (percent === 0 && named !== "") return <p>Targets: {named}</p>;
  const scope =
    where === "" ? "Percentage of all clients" : `Percentage of clients matching ${where}`;
  return (
    <Progress
      value={state === "halted" ? 0 : percent}
      title={named === "" ? scope : `${scope}, plus ${named}`}
      aria-label="Rollout percentage"
    />
  );
}

function Failures({ id, detail }: { id: ItemId; detail: Rollout }) {
  const failures = useFailures(id, detail).data ?? [];
  if (detail.failed === 0 || failures.length === 0) return null;
  return (
    <ul aria-label="Failed clients">
      {failures.map(({ client, name, failure }) => (
        <li key={client}>
          <b>{name}</b>: {failure}
        </li>
      ))}
    </ul>
  );
}
