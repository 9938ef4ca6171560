import { Alert, Button } from "@patternfly/react-core";
import type { RequestDetail, RequestedItem } from "../../ui/changeRequests";
import { PlanView } from "../../ui/plan/PlanView";

/** The changes of a request, and their effect on applications. */
export function RequestPlan({ detail, hasEnded }: { detail: RequestDetail; hasEnded: boolean }) {
  const items = detail.changes.map((change) => ({
    name: change.item,
    action: change.delete ? "delete" : change.base === 0 ? "create" : "replace",
    isBlocked: change.moved || change.problem !== undefined,
    // The server discards the contents of a closed request, and may keep its diffs.
    content: hasEnded && change.unified === undefined && !change.secret ? undefined : change,
    metadata: change.metadata,
    notes: <Notes change={change} />,
  }));
  // The page reports the request's blocker, and each item its own.
  return <PlanView plan={{ ...detail, items, blockers: [] }} />;
}

function Notes({ change }: { change: RequestedItem }) {
  const { moved, problem, problems, rollback, content, contentBase64 } = change;
  return (
    <>
      {moved ? (
        <Alert isInline component="p" variant="warning" title="Rebase required">
          The item changed after this request was made. A rebase merges that change into the
          request.
        </Alert>
      ) : (
        problem !== undefined && (
          <Alert isInline component="p" variant="danger" title={problem}>
            <ul>
              {problems.map(({ line, message }, index) => (
                <li key={index}>
                  {line !== undefined && <>Line {line}: </>}
                  {message}
                </li>
              ))}
            </ul>
          </Alert>
        )
      )}
      {rollback !== undefined && <p>Rolls back to release {rollback}.</p>}
      {(content ?? contentBase64) !== undefined && (
        <Button variant="link" isInline onClick={() => download(change)}>
          Download proposed content
        </Button>
      )}
    </>
  );
}

/** The rollout plan of the whole change, which is approved along with the content. */
export function RolloutPlan({
  rollout: { steps, where, failures, service },
}: {
  rollout: NonNullable<RequestedItem["rollout"]>;
}) {
  return (
    <p>
      Canary steps: <b>{steps}</b>
      {where && (
        <>
          , for clients matching <b>{where}</b>
        </>
      )}
      . The rollout halts{" "}
      {failures
        ? `after ${failures + 1} client failures`
        : "if a canary rejects the change or fails because of it"}
      .{service && ` Unhealthy canary instances of ${service} count as failures.`}
    </p>
  );
}

/** Downloads the proposed content, which a diff cannot always show. */
function download({ item, content, contentBase64 }: RequestedItem): void {
  const data = content ?? Uint8Array.from(atob(contentBase64 ?? ""), (each) => each.charCodeAt(0));
  const url = URL.createObjectURL(new Blob([data]));
  const link = document.createElement("a");
  link.href = url;
  link.download = item.slice(item.lastIndexOf("/") + 1);
  link.click();
  URL.revokeObjectURL(url);
}
