import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { ApiProblem, call } from "../../api/http";
import { getRollouts, rolloutsKey, type RolloutSummary } from "../../api/rollouts";
import { FormDialog } from "../FormDialog";
import { notify } from "../notices";
import { AUTHOR } from "../stored";
import { RelativeTime } from "../time";
import { showWarnings } from "../warnings";

const ATTEMPTS_MAX = 3;

/**
 * Publishes a rollout if it still has the content and the state that the user saw. A step changes
 * the rollout's ETag too, so the request carries the latest one that has that content and state.
 */
async function publish(namespace: string, seen: RolloutSummary, attempt = 1): Promise<unknown> {
  const now = (await getRollouts(namespace)).get(seen.name);
  if (now?.revision !== seen.revision || now.state !== seen.state) {
    throw new ApiProblem(
      412,
      "",
      "Nothing was published, because the canary was replaced or its state has changed. Close this dialog and check it again.",
    );
  }
  try {
    const { data } = await call("POST", "namespaces/{namespace}/rollouts/{item}", {
      path: { namespace, item: seen.name },
      query: { author: AUTHOR.get(), promote: true },
      ifRevision: now.version,
    });
    return data;
  } catch (problem) {
    const hasMoved = problem instanceof ApiProblem && problem.status === 412;
    if (!hasMoved || attempt === ATTEMPTS_MAX) throw problem;
    return publish(namespace, seen, attempt + 1);
  }
}

/** Confirms that a canary, as it was when the dialog opened, goes to all clients. */
export function PublishDialog({
  namespace,
  rollout,
  subject,
  onClose,
}: {
  namespace: string;
  rollout: RolloutSummary;
  subject: string;
  onClose: () => void;
}) {
  const [seen] = useState(rollout);
  const client = useQueryClient();
  const publishing = useMutation({
    mutationFn: async () => {
      showWarnings(await publish(namespace, seen));
      notify(`Published ${subject}`);
      onClose();
    },
    onSettled: () => client.invalidateQueries({ queryKey: rolloutsKey(namespace) }),
  });
  const isHalted = seen.state === "halted";
  return (
    <FormDialog
      title={isHalted ? `Publish ${subject} although it has halted?` : `Publish ${subject} now?`}
      description={`All clients get the change at once, ${isHalted ? "including those that failed to apply it" : "without the remaining steps"}.`}
      action="Publish to all"
      isDanger={isHalted}
      mutation={publishing}
      onSubmit={publishing.mutate}
      onClose={onClose}
    >
      <p>
        The canary is revision {seen.revision}
        {seen.author && ` by ${seen.author}`}. Its rollout last changed{" "}
        <RelativeTime at={seen.modified} />.
      </p>
      {seen.message && <p className="muster-message">{seen.message}</p>}
    </FormDialog>
  );
}
