import { Button } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { useApprovals } from "../api/namespaces";
import { FormDialog } from "../ui/FormDialog";
import { ProblemAlert } from "../ui/Loaded";
import { notify } from "../ui/notices";
import type { RolloutSummary } from "./api";
import { useRolloutWrites } from "./item/rollout";

/** The buttons that control a rollout. They act on all items of its change. */
export function RolloutActions({
  namespace,
  rollout: { name, request, state, waiting, next },
}: {
  namespace: string;
  rollout: RolloutSummary;
}) {
  const { change, drop } = useRolloutWrites({ namespace, name });
  const [dialog, setDialog] = useState<"abort" | "promote">();
  const update = useMutation({ mutationFn: (work: () => Promise<void>) => work() });
  const subject = request === undefined ? name : `change request ${request}`;
  const abort = useMutation({
    mutationFn: async () => {
      await drop();
      notify(`Aborted the rollout of ${subject}`);
    },
  });
  const promote = async () => {
    await change({ promote: true });
    notify(`Published ${subject}`);
  };
  const override = useMutation({ mutationFn: promote });
  const isRunning = state === "running";
  const isHalted = state === "halted";
  // Approvals cover the planned steps, so a reviewed rollout cannot be promoted before the last.
  const canPromote = useApprovals(namespace) === 0 || (waiting === true && next === 100);
  const button = (text: string, work: () => Promise<void>) => (
    <Button variant="secondary" isDisabled={update.isPending} onClick={() => update.mutate(work)}>
      {text}
    </Button>
  );
  return (
    <>
      {canPromote &&
        (isHalted ? (
          <Button variant="link" onClick={() => setDialog("promote")}>
            Promote
          </Button>
        ) : (
          button("Promote", promote)
        ))}
      {button(isRunning ? "Pause" : isHalted ? "Retry" : "Resume", () =>
        change({ state: isRunning ? "paused" : "running" }),
      )}
      <Button
        variant={isHalted ? "primary" : "secondary"}
        isDanger={!isHalted}
        onClick={() => setDialog("abort")}
      >
        Abort
      </Button>
      {update.isError && <ProblemAlert problem={update.error} />}
      {dialog === "promote" && (
        <FormDialog
          title={`Promote ${subject} although it has halted?`}
          description="All clients get the change at once, including those that failed to apply it."
          action="Promote"
          isDanger
          mutation={override}
          onSubmit={override.mutate}
          onClose={() => setDialog(undefined)}
        >
          {null}
        </FormDialog>
      )}
      {dialog === "abort" && (
        <FormDialog
          title={`Abort the rollout of ${subject}?`}
          description="All clients get the published configuration. A change request keeps its content."
          action="Abort"
          isDanger
          mutation={abort}
          onSubmit={abort.mutate}
          onClose={() => setDialog(undefined)}
        >
          {null}
        </FormDialog>
      )}
    </>
  );
}
