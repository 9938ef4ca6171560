import { useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { call } from "../../api/http";
import { rolloutsKey, writeIfUnchanged, type RolloutSummary } from "../../api/rollouts";
import { FormDialog } from "../FormDialog";
import { useCheckedWrite } from "../harms/useCheckedWrite";
import { notify } from "../notices";
import { AUTHOR } from "../stored";
import { RelativeTime } from "../time";
import { showWarnings } from "../warnings";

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
      const { data } = await writeIfUnchanged(namespace, seen, "published", (ifRevision) =>
        call("POST", "namespaces/{namespace}/rollouts/{item}", {
          path: { namespace, item: seen.name },
          query: { author: AUTHOR.get(), promote: true, allow },
          ifRevision,
        }),
      );
      showWarnings(data);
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
