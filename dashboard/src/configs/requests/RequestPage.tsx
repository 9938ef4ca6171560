import { Alert, Button } from "@patternfly/react-core";
import { useState } from "react";
import { useParams } from "react-router";
import { HARMFUL_CHANGE } from "../../api/harms";
import { resourceIn, usePermissions } from "../../api/permissions";
import { isFromSource, type RequestDetail } from "../../ui/changeRequests";
import { AllowedHarms } from "../../ui/harms/AllowedHarms";
import { HarmNotice } from "../../ui/harms/HarmAlert";
import { Loaded, ProblemAlert } from "../../ui/Loaded";
import { CorrectButton } from "../../ui/pending/CorrectButton";
import { RollBackChangeDialog } from "../../ui/plan/RollBackChangeDialog";
import { KeyAlerts } from "../../ui/KeyAlerts";
import { ChangeUse } from "../../ui/rollout/ChangeUse";
import { RolloutActions } from "../../ui/rollout/RolloutActions";
import { stagesOf } from "../../ui/rollout/stages";
import { StageTrack } from "../../ui/rollout/StageTrack";
import { Screen } from "../../ui/Screen";
import { ServerText } from "../../ui/ServerText";
import { commitOf, useProgress, useRequest, type Progress, type Request } from "./api";
import { ApplicationProgress } from "./ApplicationProgress";
import { CanaryStatus } from "./CanaryStatus";
import { Comments } from "./Comments";
import { RequestActions } from "./RequestActions";
import { RequestPlan, RolloutPlan } from "./RequestPlan";
import { RequestState } from "./RequestState";
import { RequestSummary } from "./RequestSummary";
import "./requests.css";

/** A change from its proposal to its publication: diffs, approvals, canary progress and actions. */
export function RequestPage() {
  const { namespace = "", number = "" } = useParams();
  const detail = useRequest(namespace, number);
  const progress = useProgress(namespace, detail.data?.request);
  return (
    <Screen
      title={`Change request ${number}`}
      breadcrumbs={[["Change requests", `/ns/${encodeURIComponent(namespace)}/changes`]]}
      labels={
        detail.data && (
          <RequestState
            request={withOutcome(detail.data.request, progress.data)}
            rollout={progress.data?.rollout}
          />
        )
      }
    >
      {progress.isError && (
        <ProblemAlert
          title="Failed to load the change's progress"
          problem={progress.error}
          onRetry={() => void progress.refetch()}
        />
      )}
      <Loaded query={detail}>
        {(loaded) => <RequestView detail={loaded} progress={progress.data} />}
      </Loaded>
    </Screen>
  );
}

/**
 * Adds the outcomes that only the progress knows: a rollback, and the end of a canary that started
 * before the cluster's upgrade.
 */
function withOutcome(request: Request, progress: Progress | undefined): Request {
  if (progress?.rolledBack) return { ...request, outcome: "rolled-back" };
  if (progress?.rollout) return { ...request, outcome: "rolling-out" };
  return progress?.state === "aborted" ? { ...request, outcome: "aborted" } : request;
}

function RequestView({ detail, progress }: { detail: RequestDetail; progress?: Progress }) {
  const { namespace, request, why } = detail;
  const hasEnded = request.state !== "open" && request.state !== "scheduled";
  const rollout = progress?.rollout;
  const plan = detail.changes.find((change) => change.rollout)?.rollout;
  return (
    <div className="request-stack">
      <div className="request-bar">
        <RequestSummary namespace={namespace} request={request} />
        {!hasEnded && <RequestActions namespace={namespace} detail={detail} />}
        {progress && <PublishedActions detail={detail} progress={progress} />}
      </div>
      <StageTrack
        stages={stagesOf(withOutcome(request, progress), rollout?.steps ?? plan?.steps, rollout)}
      />
      <AllowedHarms allowed={request.allowed} />
      {request.missed !== undefined && (
        <Alert isInline component="p" variant="danger" title="Scheduled publication failed">
          {request.missed}
        </Alert>
      )}
      <HarmNotice harms={detail.harms} />
      {why !== undefined && why !== request.missed && detail.blocked !== HARMFUL_CHANGE && (
        <Alert isInline component="p" variant="info" title="Not ready to publish">
          <ServerText text={why} />
        </Alert>
      )}
      {progress && <CanaryStatus progress={progress} isFromGit={commitOf(request) !== undefined} />}
      {progress?.rollout && (
        <>
          <KeyAlerts reports={[progress]} />
          <ChangeUse rollout={progress.rollout} applications={progress.applications} />
          <ApplicationProgress progress={progress} />
        </>
      )}
      {plan && !hasEnded && <RolloutPlan rollout={plan} />}
      <RequestPlan detail={detail} hasEnded={hasEnded} />
      <Comments comments={detail.comments} />
    </div>
  );
}

/** Controls the canary while it lasts, and offers the rollback once all clients have the change. */
function PublishedActions({ detail, progress }: { detail: RequestDetail; progress: Progress }) {
  const { namespace, number, rollout, publishedRevision } = progress;
  const { can } = usePermissions();
  const [isRollingBack, setRollingBack] = useState(false);
  if (!detail.changes.every(({ item }) => can("publish", resourceIn(namespace, "configs", item)))) {
    return null;
  }
  const canCorrect = !isFromSource(detail.request);
  if (rollout) {
    return <RolloutActions namespace={namespace} rollout={rollout} canCorrect={canCorrect} />;
  }
  if (progress.state === "aborted") {
    return canCorrect && <CorrectButton namespace={namespace} number={number} />;
  }
  if (publishedRevision === undefined || progress.rolledBack) return null;
  return (
    <>
      <Button variant="secondary" onClick={() => setRollingBack(true)}>
        Roll back
      </Button>
      {isRollingBack && (
        <RollBackChangeDialog
          namespace={namespace}
          revision={publishedRevision}
          subject={`change request ${number}`}
          onClose={() => setRollingBack(false)}
        />
      )}
    </>
  );
}
