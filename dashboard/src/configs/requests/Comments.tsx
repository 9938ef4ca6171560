import { Card, CardBody, CardTitle } from "@patternfly/react-core";
import { RelativeTime } from "../../ui/time";
import { displayName } from "./api";
import type { RequestDetail } from "../../ui/changeRequests";

const VERBS: Readonly<Record<string, string>> = {
  approve: "approved",
  unapprove: "withdrew their approval of",
  reject: "rejected",
  commits: "listed the commits of",
};

/** Shows the comments on a change request. */
export function Comments({ comments }: { comments: RequestDetail["comments"] }) {
  if (comments.length === 0) return null;
  return (
    <Card isCompact>
      <CardTitle component="h2">Comments</CardTitle>
      <CardBody>
        <ol className="request-stack">
          {comments.map(({ by, at, version, action, message }, index) => (
            <li key={index}>
              <p className="muster-subtle">
                <b>{displayName(by)}</b> {VERBS[action] ?? "commented on"} version {version} ·{" "}
                <RelativeTime at={at} />
              </p>
              <p className="muster-message">{message}</p>
            </li>
          ))}
        </ol>
      </CardBody>
    </Card>
  );
}
