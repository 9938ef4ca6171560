import { Button } from "@patternfly/react-core";
import { verdictFrom } from "../api/harms";
import { resourceIn, useCan } from "../api/permissions";
import { HarmAlert, HarmNotice } from "../ui/harms/HarmAlert";
import { useCheckedWrite } from "../ui/harms/useCheckedWrite";
import { ProblemAlert } from "../ui/Loaded";
import { isSyncResult, syncSubject, useSourceWrites, type Source } from "./api";

/** Shows the harms that a commit waits for, and syncs it once the user has allowed them. */
export function WaitingCommit({ source }: { source: Source }) {
  const { sync } = useSourceWrites(source.namespace);
  const canSync = useCan("publish", resourceIn(source.namespace, "configs"));
  const syncing = useCheckedWrite({
    subject: syncSubject(source),
    known: { verdict: verdictFrom(source.error?.harms) },
    write: (allow) => sync({ allow }),
  });
  if (!canSync) return <HarmNotice harms={source.error?.harms} />;
  return (
    <>
      <HarmAlert check={syncing}>
        <Button
          variant="danger"
          isDisabled={!syncing.isAllowed || syncing.isPending}
          isLoading={syncing.isPending}
          onClick={syncing.submit}
        >
          Sync this commit
        </Button>
      </HarmAlert>
      {syncing.error && !isSyncResult(syncing.error) && <ProblemAlert problem={syncing.error} />}
    </>
  );
}
