import { Alert, Button, Progress } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { CodeDiff } from "../../ui/code/Code";
import { ProblemAlert } from "../../ui/Loaded";
import { notify } from "../../ui/notices";
import { formatCount, formatNumber } from "../../ui/numbers";
import { RelativeTime } from "../../ui/time";
import { languageOf } from "../formats";
import { useCanPublish } from "../permissions";
import { useApprovals } from "../../api/namespaces";
import { explicitTargets, RolloutState } from "../RolloutState";
import { useContent, type Release } from "./api";
import type { ItemId } from "../../api/items";
import { TargetingTest } from "./TargetingTest";
import { Secret } from "./Secret";
import { useFailures, useRolloutWrites, type Rollout } from "./rollout";

/** Shows a canary rollout's progress and failures, with the actions that control it. */
export function RolloutTab({
  id,
  newest,
  detail,
}: {
  id: ItemId;
  newest: Release;
  detail: Rollout;
}) {
  const { rollout, applied, failed } = detail;
  const { change, drop } = useRolloutWrites(id);
  const canPublish = useCanPublish(id);
  // Approvals cover the planned steps, so a reviewed rollout cannot be promoted early.
  const requiresReview = useApprovals(id.namespace) > 0;
  const mutation = useMutation({ mutationFn: (work: () => Promise<void>) => work() });
  const button = (
    text: string,
    variant: "primary" | "secondary" | "link",
    work: () => Promise<void>,
  ) =>
    canPublish && (
      <Button
        variant={variant}
        isDisabled={mutation.isPending}
        onClick={() => mutation.mutate(work)}
      >
        {text}
      </Button>
    );
  const isRunning = rollout.state === "running";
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
        {button("Abort", isHalted ? "primary" : "link", async () => {
          await drop();
          notify(`Aborted the rollout of ${id.name}`);
        })}
        {button(isRunning ? "Pause" : isHalted ? "Retry" : "Resume", "secondary", () =>
          change({ state: isRunning ? "paused" : "running" }),
        )}
        {!requiresReview &&
          button("Promote", isHalted ? "link" : "primary", async () => {
            await change({ promote: true });
            notify(`Published ${id.name}`);
          })}
      </div>
      {rollout.message !== "" && <p className="muster-message">{rollout.message}</p>}
      {mutation.isError && <ProblemAlert problem={mutation.error} />}
      {rollout.why !== undefined && (
        <Alert
          isInline
          component="p"
          variant={isHalted ? "danger" : "warning"}
          title={
            isHalted
              ? "Rollout halted. All clients receive the published release."
              : "Rollout paused"
          }
        >
          {rollout.why}
        </Alert>
      )}
      <RolloutTargets rollout={rollout} />
      {rollout.service && (
        <p>
          Health gate: <b>{rollout.service}</b>
        </p>
      )}
      <p>
        {formatCount(applied, "client")} applied the canary, {formatNumber(failed)} failed.{" "}
        {rollout.next !== undefined && rollout.nextAt !== undefined && (
          <>
            Next step: {rollout.next}% <RelativeTime at={rollout.nextAt} />.
          </>
        )}
      </p>
      <Failures id={id} detail={detail} />
      <TargetingTest id={id} />
      <Secret id={id} isSecret={newest.secret === true}>
        <CanaryDiff id={id} newest={newest} detail={detail} />
      </Secret>
    </div>
  );
}

function CanaryDiff({ id, newest, detail }: { id: ItemId; newest: Release; detail: Rollout }) {
  const published = useContent(id, newest).data;
  if (published?.text === undefined || detail.content === undefined) return null;
  return (
    <CodeDiff
      before={{ title: "Published", text: published.text }}
      after={{ title: "Canary", text: detail.content }}
      language={languageOf(detail.rollout.contentType, id.name)}
    />
  );
}

/** Shows which clients the rollout targets. */
function RolloutTargets({ rollout }: { rollout: Rollout["rollout"] }) {
  const { state, percent, where } = rollout;
  const named = explicitTargets(rollout).join(", ");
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
      {failures.map(({ client, failure }) => (
        <li key={client}>
          <b>{client}</b>: {failure}
        </li>
      ))}
    </ul>
  );
}
