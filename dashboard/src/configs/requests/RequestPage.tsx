import { Alert } from "@patternfly/react-core";
import { useParams } from "react-router";
import { Loaded } from "../../ui/Loaded";
import { Screen } from "../../ui/Screen";
import { RelativeTime } from "../../ui/time";
import { displayName, useRequest, type Request } from "./api";
import type { RequestDetail } from "../../ui/changeRequests";
import { Comments } from "./Comments";
import { RequestActions } from "./RequestActions";
import { RequestPlan } from "./RequestPlan";
import { RequestState } from "./RequestState";
import "./requests.css";

const DAY_AND_TIME = new Intl.DateTimeFormat("en", { dateStyle: "medium", timeStyle: "short" });

/** A change request with its diffs, approvals, comments and actions. */
export function RequestPage() {
  const { namespace = "", number = "" } = useParams();
  const detail = useRequest(namespace, number);
  return (
    <Screen
      title={`Change request ${number}`}
      breadcrumbs={[["Change requests", `/ns/${encodeURIComponent(namespace)}/changes`]]}
      labels={detail.data && <RequestState request={detail.data.request} />}
    >
      <Loaded query={detail}>
        {(loaded) => <RequestView namespace={namespace} detail={loaded} />}
      </Loaded>
    </Screen>
  );
}

function RequestView({ namespace, detail }: { namespace: string; detail: RequestDetail }) {
  const { request, why } = detail;
  const hasEnded = request.state !== "open" && request.state !== "scheduled";
  return (
    <div className="request-stack">
      <div className="request-bar">
        <Summary request={request} />
        {!hasEnded && <RequestActions namespace={namespace} detail={detail} />}
      </div>
      {request.missed !== undefined && (
        <Alert isInline component="p" variant="danger" title="Scheduled publication failed">
          {request.missed}
        </Alert>
      )}
      {why !== undefined && why !== request.missed && (
        <Alert isInline component="p" variant="info" title="Not ready to publish">
          {why}
        </Alert>
      )}
      <RequestPlan detail={detail} hasEnded={hasEnded} />
      <Comments comments={detail.comments} />
    </div>
  );
}

function Summary({ request }: { request: Request }) {
  return (
    <div className="request-summary">
      {request.message !== "" && <p className="muster-message">{request.message}</p>}
      <p className="muster-subtle">
        Version {request.version} · {request.author !== "" && <>by {request.author} </>}
        <RelativeTime at={request.created} />
        {request.approvals.map(({ by, at }) => (
          <span key={by}>
            {" "}
            · approved by <b>{displayName(by)}</b> <RelativeTime at={at} />
          </span>
        ))}
        {request.state === "scheduled" && request.at !== undefined && (
          <>
            {" "}
            · scheduled for <b>{DAY_AND_TIME.format(new Date(request.at))}</b>
          </>
        )}
      </p>
    </div>
  );
}
