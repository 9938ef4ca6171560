import { Button } from "@patternfly/react-core";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { call, type Query } from "../../api/http";
import { useApprovals } from "../../api/namespaces";
import { rolloutsKey, writeIfUnchanged, type RolloutSummary } from "../../api/rollouts";
import { FormDialog } from "../FormDialog";
import { ProblemAlert } from "../Loaded";
import { notify } from "../notices";
import { CorrectButton } from "../pending/CorrectButton";
import { AUTHOR } from "../stored";
import { showWarnings } from "../warnings";
import { PublishDialog } from "./PublishDialog";

const ROLLOUT = "namespaces/{namespace}/rollouts/{item}";

function useRolloutWrites(namespace: string, item: string) {
  const client = useQueryClient();
  const path = { namespace, item };
  const write = async (sent: Promise<{ data: unknown }>) => {
    showWarnings((await sent).data);
    await client.invalidateQueries({ queryKey: rolloutsKey(namespace) });
  };
  return {
    change: (query: Query<"POST", typeof ROLLOUT>) =>
      write(call("POST", ROLLOUT, { path, query: { author: AUTHOR.get(), ...query } })),
    drop: (seen: RolloutSummary) =>
      write(
        writeIfUnchanged(namespace, seen, "aborted", (ifRevision) =>
          call("DELETE", ROLLOUT, { path, ifRevision }),
        ),
      ),
  };
}

/** The buttons that control a rollout. They act on all items of its change. */
export function RolloutActions({
  namespace,
  rollout,
  canCorrect = false,
  onlyAbort = false,
}: {
  namespace: string;
  rollout: RolloutSummary;
  /** Whether its change request can become the pending change after a halt. */
  canCorrect?: boolean;
  /** For a user who may publish this item, but not all others of the change. */
  onlyAbort?: boolean;
}) {
  const { name, request, state, waiting, next } = rollout;
  const { change, drop } = useRolloutWrites(namespace, name);
  const [isPromoting, setPromoting] = useState(false);
  /** The rollout as it was when the question was asked. */
  const [aborting, setAborting] = useState<RolloutSummary>();
  const update = useMutation({ mutationFn: (work: () => Promise<void>) => work() });
  const subject = request === undefined ? name : `change request ${request}`;
  const abort = useMutation({
    mutationFn: async (seen: RolloutSummary) => {
      await drop(seen);
      notify(`Aborted the rollout of ${subject}`);
    },
  });
  const isRunning = state === "running";
  const isHalted = state === "halted";
  const offersOverride = isHalted && !onlyAbort && rollout.mayBeIntended;
  // Approvals cover the planned steps, so a reviewed rollout cannot be promoted before the last.
  const canPromote = useApprovals(namespace) === 0 || (waiting === true && next === 100);
  const button = (text: string, work: () => Promise<void>) => (
    <Button variant="secondary" isDisabled={update.isPending} onClick={() => update.mutate(work)}>
      {text}
    </Button>
  );
  return (
    <>
      {canPromote && !onlyAbort && (
        <Button variant={isHalted ? "link" : "secondary"} onClick={() => setPromoting(true)}>
          Publish to all
        </Button>
      )}
      {!onlyAbort &&
        button(isRunning ? "Pause" : "Resume", () =>
          change({ state: isRunning ? "paused" : "running" }),
        )}
      {offersOverride &&
        button("Resume and ignore requests", () =>
          change({ state: "running", requests: "ignore" }),
        )}
      <Button
        variant={isHalted && !canCorrect ? "primary" : "secondary"}
        isDanger={!isHalted}
        onClick={() => setAborting(rollout)}
      >
        Abort
      </Button>
      {isHalted && canCorrect && request !== undefined && (
        <CorrectButton namespace={namespace} number={request} haltedItem={name} />
      )}
      {update.isError && <ProblemAlert problem={update.error} />}
      {isPromoting && (
        <PublishDialog
          namespace={namespace}
          rollout={rollout}
          subject={subject}
          onClose={() => setPromoting(false)}
        />
      )}
      {aborting && (
        <FormDialog
          title={`Abort the rollout of ${subject}?`}
          description="The change is withdrawn, but a process that has started with it may need a restart. A change request keeps its content."
          action="Abort"
          isDanger
          mutation={abort}
          onSubmit={() => abort.mutate(aborting)}
          onClose={() => {
            abort.reset();
            setAborting(undefined);
          }}
        >
          {null}
        </FormDialog>
      )}
    </>
  );
}
