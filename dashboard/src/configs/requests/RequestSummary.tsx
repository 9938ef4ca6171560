import { Label } from "@patternfly/react-core";
import CodeBranchIcon from "@patternfly/react-icons/dist/esm/icons/code-branch-icon";
import { Link } from "react-router";
import { formatCount } from "../../ui/numbers";
import { RelativeTime } from "../../ui/time";
import { commitOf, displayName, type Request } from "./api";

const DAY_AND_TIME = new Intl.DateTimeFormat("en", { dateStyle: "medium", timeStyle: "short" });

/** A change request's message, commit, author and approvals. */
export function RequestSummary({ namespace, request }: { namespace: string; request: Request }) {
  const commit = commitOf(request);
  const message = commit?.subject ?? request.message;
  return (
    <div className="request-summary">
      {message !== "" && <p className="muster-message request-message">{message}</p>}
      <p className="muster-subtle">
        {commit ? (
          <Link
            to={`/ns/${encodeURIComponent(namespace)}/source`}
            title={commit.id}
            aria-label={`Commit ${commit.id.slice(0, 10)}`}
          >
            <Label isCompact icon={<CodeBranchIcon />} className="muster-mono">
              {commit.id.slice(0, 10)}
            </Label>
          </Link>
        ) : (
          `Version ${request.version} ·`
        )}{" "}
        {formatCount(request.itemCount, "item")}
        {request.author !== "" && (
          <>
            {" "}
            by <b>{request.author}</b>
          </>
        )}
        {request.bake === "0s" && " · no bake time, so never rolled back automatically"}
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
