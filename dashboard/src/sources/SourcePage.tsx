import { Button, Flex } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { useParams } from "react-router";
import { verdictFrom } from "../api/harms";
import { resourceIn, useCan } from "../api/permissions";
import { EmptyHelp } from "../ui/EmptyHelp";
import { FormDialog } from "../ui/FormDialog";
import { HarmDialog } from "../ui/harms/HarmDialog";
import { useCheckedWrite } from "../ui/harms/useCheckedWrite";
import { Loaded } from "../ui/Loaded";
import { notify } from "../ui/notices";
import { Screen } from "../ui/Screen";
import { isSyncResult, syncSubject, useSource, useSourceWrites, type Source } from "./api";
import { SourceForm } from "./SourceForm";
import { SourceStatus, StateLabel } from "./SourceStatus";

interface DialogProps {
  readonly namespace: string;
  readonly onClose: () => void;
}

function ReapplyDialog({ namespace, source, onClose }: DialogProps & { source: Source }) {
  const { sync } = useSourceWrites(namespace);
  const reapplying = useCheckedWrite({
    subject: syncSubject(source),
    known: { verdict: verdictFrom(source.error?.harms) },
    write: (allow) => sync({ reapply: true, allow }),
    onDone: onClose,
  });
  return (
    <FormDialog
      title="Apply the newest commit again?"
      action="Reapply"
      isDanger
      mutation={reapplying}
      check={reapplying}
      onSubmit={reapplying.submit}
      onClose={onClose}
    >
      This overwrites the changes that were made outside Git, and retries halted changes. If the
      namespace requires approvals, it opens a change request.
    </FormDialog>
  );
}

function DisconnectDialog({ namespace, source, onClose }: DialogProps & { source: Source }) {
  const [seen] = useState(source.revision);
  const remove = useMutation({ mutationFn: useSourceWrites(namespace).remove });
  return (
    <FormDialog
      title="Disconnect the repository?"
      action="Disconnect"
      isDanger
      mutation={remove}
      onSubmit={() => remove.mutate(seen, { onSuccess: onClose })}
      onClose={onClose}
    >
      The items and an open change request stay. The stored credentials and the namespaces of labels
      are deleted.
    </FormDialog>
  );
}

function Actions({ namespace, source }: { namespace: string; source: Source | null }) {
  const [dialog, setDialog] = useState<"edit" | "reapply" | "disconnect">();
  const { sync } = useSourceWrites(namespace);
  const canSync = useCan("publish", resourceIn(namespace, "configs"));
  const canRead = useCan("read", resourceIn(namespace, "configs"));
  const canReveal = useCan("reveal", resourceIn(namespace, "configs"));
  const isAdmin = useCan("admin", resourceIn(namespace));
  // The source of a label gets its settings from its owner.
  const canConfigure = isAdmin && source?.owner === undefined;
  const canEdit = canConfigure && canSync && canRead && canReveal;
  const props = { namespace, onClose: () => setDialog(undefined) };
  // If the sync finds a new harmful commit, the subject changes, and the status shows the harms.
  const syncing = useCheckedWrite({
    subject: source && syncSubject(source),
    write: (allow) => sync({ allow }),
    onError: (problem) => {
      if (!isSyncResult(problem)) notify("The sync did not start", "danger", [problem.message]);
    },
  });
  return (
    <Flex gap={{ default: "gapSm" }}>
      {source && canSync && (
        <Button
          isLoading={syncing.isPending}
          isDisabled={syncing.isPending}
          onClick={syncing.submit}
        >
          Sync now
        </Button>
      )}
      {source &&
        canSync &&
        (source.driftCount > 0 || ["rejected", "halted", "blocked"].includes(source.state)) && (
          <Button variant="secondary" onClick={() => setDialog("reapply")}>
            Reapply commit
          </Button>
        )}
      {canEdit && (
        <Button variant={source ? "secondary" : "primary"} onClick={() => setDialog("edit")}>
          {source ? "Edit" : "Connect a repository"}
        </Button>
      )}
      {source && canConfigure && (
        <Button variant="secondary" isDanger onClick={() => setDialog("disconnect")}>
          Disconnect
        </Button>
      )}
      {dialog === "edit" && <SourceForm {...props} source={source} />}
      {dialog === "reapply" && source && <ReapplyDialog {...props} source={source} />}
      <HarmDialog title="Sync the newest commit?" action="Sync" check={syncing} />
      {dialog === "disconnect" && source && <DisconnectDialog {...props} source={source} />}
    </Flex>
  );
}

/** The Git repository that a namespace follows. */
export function SourcePage() {
  const { namespace = "" } = useParams();
  const query = useSource(namespace);
  const { data } = query;
  return (
    <Screen
      title="Git source"
      labels={data && <StateLabel state={data.state} />}
      actions={
        data !== undefined && <Actions key={namespace} namespace={namespace} source={data} />
      }
    >
      <Loaded query={query}>
        {(source) =>
          source ? (
            <SourceStatus source={source} />
          ) : (
            <EmptyHelp
              title="No Git source"
              curl={`curl -X PUT $api/namespaces/${namespace}/source -H 'Content-Type: application/json' -d '{"url": "https://git.example.com/config.git", "ref": "main"}'`}
            >
              A namespace can mirror a Git branch. Each commit is published, or becomes a change
              request if the namespace requires approvals.
            </EmptyHelp>
          )
        }
      </Loaded>
    </Screen>
  );
}
