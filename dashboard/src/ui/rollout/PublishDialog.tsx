import { useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { ApiProblem, call } from "../../api/http";
import { getRollouts, rolloutsKey, type RolloutSummary } from "../../api/rollouts";
import { FormDialog } from "../FormDialog";
import { useCheckedWrite } from "../harms/useCheckedWrite";
import { notify } from "../notices";
import { AUTHOR } from "../stored";
import { RelativeTime } from "../time";
import { showWarnings } from "../warnings";

const ATTEMPTS_MAX = 3;

/**
 * Publishes a rollout if it still has the content and the state that the user saw. A step changes
 * the rollout's ETag too, so the request carries the latest one that has that content and state.
 */
async function publish(
  namespace: string,
  seen: RolloutSummary,
  allow: string | undefined,
  attempt = 1,
): Promise<unknown> {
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
      query: { author: AUTHOR.get(), promote: true, allow },
      ifRevision: now.version,
    });
    return data;
  } catch (problem) {
    const hasMoved = problem instanceof ApiProblem && problem.status === 412;
    if (!hasMoved || attempt === ATTEMPTS_MAX) throw problem;
    return publish(namespace, seen, allow, attempt + 1);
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
  const reload = () => client.invalidateQueries({ queryKey: rolloutsKey(namespace) });
  const publishing = useCheckedWrite({
    subject: seen.revision,
    write: async (allow) => {
      showWarnings(await publish(namespace, seen, allow));
      notify(`Published ${subject}`);
      onClose();
      await reload();
    },
    onError: () => void reload(),
  });
  const isHalted = seen.state === "halted";
  return (
    <FormDialog
      title={isHalted ? `Publish ${subject} although it has halted?` : `Publish ${subject} now?`}
      description={`All clients get the change at once, ${isHalted ? "including those that failed to apply it" : "without the remaining steps"}.`}
      action="Publish to all"
      isDanger={isHalted}
      mutation={publishing}
      check={publishing}
      onSubmit={publishing.submit}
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
