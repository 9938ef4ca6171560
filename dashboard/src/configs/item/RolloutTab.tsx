import { Alert, Button, Progress } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { CodeDiff } from "../../ui/code/Code";
import { ProblemAlert } from "../../ui/Loaded";
import { notify } from "../../ui/notices";
import { counted, whole } from "../../ui/numbers";
import { When } from "../../ui/time";
import { languageOf } from "../formats";
import { useCanPublish } from "../permissions";
import { useApprovals } from "../requests/api";
import { namedOf, RolloutState } from "../RolloutState";
import { useContent, type ItemId, type Release } from "./api";
import { Given } from "./Given";
import { Secret } from "./Secret";
import { useFailures, useRolloutWrites, type Rollout } from "./rollout";

/** Shows a canary rollout's progress and failures, with the actions that control it. */
export function RolloutTab({ id, newest, known }: { id: ItemId; newest: Release; known: Rollout }) {
  const { rollout, applied, failed } = known;
  const { change, drop } = useRolloutWrites(id);
  const canPublish = useCanPublish(id);
  // Approvals cover the planned steps, so a reviewed rollout cannot be promoted early.
  const isReviewed = useApprovals(id.namespace) > 0;
  const doing = useMutation({ mutationFn: (work: () => Promise<void>) => work() });
  const button = (
    text: string,
    variant: "primary" | "secondary" | "link",
    work: () => Promise<void>,
  ) =>
    canPublish && (
      <Button variant={variant} isDisabled={doing.isPending} onClick={() => doing.mutate(work)}>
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
          started <When at={rollout.begun} />
          {rollout.author !== "" && ` by ${rollout.author}`}
        </span>
        <span className="muster-spring" />
        {button("Abort", isHalted ? "primary" : "link", async () => {
          await drop();
          notify(`Aborted the rollout of ${id.name}`);
        })}
        {button(isRunning ? "Pause" : isHalted ? "Retry" : "Resume", "secondary", () =>
          change({ state: isRunning ? "paused" : "running" }),
        )}
        {!isReviewed &&
          button("Promote", isHalted ? "link" : "primary", async () => {
            await change({ promote: true });
            notify(`Published ${id.name}`);
          })}
      </div>
      {rollout.message !== "" && <p className="muster-message">{rollout.message}</p>}
      {doing.isError && <ProblemAlert problem={doing.error} />}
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
      <Whom rollout={rollout} />
      {rollout.service && (
        <p>
          Health gate: <b>{rollout.service}</b>
        </p>
      )}
      <p>
        {counted(applied, "client")} applied the canary, {whole(failed)} failed.{" "}
        {rollout.next !== undefined && rollout.nextAt !== undefined && (
          <>
            Next step: {rollout.next}% <When at={rollout.nextAt} />.
          </>
        )}
      </p>
      <Failures id={id} known={known} />
      <Given id={id} />
      <Secret id={id} isSecret={newest.secret === true}>
        <Change id={id} newest={newest} known={known} />
      </Secret>
    </div>
  );
}

function Change({ id, newest, known }: { id: ItemId; newest: Release; known: Rollout }) {
  const published = useContent(id, newest).data;
  if (published?.text === undefined || known.content === undefined) return null;
  return (
    <CodeDiff
      before={{ title: "Published", text: published.text }}
      after={{ title: "Canary", text: known.content }}
      language={languageOf(known.rollout.contentType, id.name)}
    />
  );
}

/** Shows which clients the rollout targets. */
function Whom({ rollout }: { rollout: Rollout["rollout"] }) {
  const { state, percent, where } = rollout;
  const named = namedOf(rollout).join(", ");
  if (percent === 0 && named !== "") return <p>Targets: {named}</p>;
  const share =
    where === "" ? "Percentage of all clients" : `Percentage of clients matching ${where}`;
  return (
    <Progress
      value={state === "halted" ? 0 : percent}
      title={named === "" ? share : `${share}, plus ${named}`}
      aria-label="Rollout percentage"
    />
  );
}

function Failures({ id, known }: { id: ItemId; known: Rollout }) {
  const failures = useFailures(id, known).data ?? [];
  if (known.failed === 0 || failures.length === 0) return null;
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
