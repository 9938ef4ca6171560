import { Alert, Button, Card, CardBody, CardTitle, Label } from "@patternfly/react-core";
import { Link } from "react-router";
import { itemAddress } from "../../ui/addresses";
import { UnifiedDiff } from "../transfer/UnifiedDiff";
import type { RequestedItem } from "../../ui/changeRequests";

/** The proposed change to one item. */
export function Change({
  namespace,
  change,
  hasEnded,
}: {
  namespace: string;
  change: RequestedItem;
  /** Whether the request is closed, in which case the server no longer has its contents. */
  hasEnded: boolean;
}) {
  const { item } = change;
  return (
    <Card isCompact>
      <CardTitle component="h2">
        <Link to={itemAddress(namespace, item)}>{item}</Link>{" "}
        {change.delete ? (
          <Label isCompact color="red">
            delete
          </Label>
        ) : (
          change.base === 0 && (
            <Label isCompact color="green">
              new
            </Label>
          )
        )}
      </CardTitle>
      {hasEnded && change.rollout && (
        <CardBody>
          <RolloutPlan rollout={change.rollout} />
        </CardBody>
      )}
      {!hasEnded && (
        <CardBody className="request-change">
          {change.moved ? (
            <Alert isInline component="p" variant="warning" title="Rebase required">
              The item changed after this request was made. Publishing the request will overwrite
              that change.
            </Alert>
          ) : (
            change.problem !== undefined && (
              <Alert isInline component="p" variant="danger" title={change.problem}>
                <ul>
                  {change.problems.map((problem, index) => (
                    <li key={index}>
                      {problem.line !== undefined && <>Line {problem.line}: </>}
                      {problem.message}
                    </li>
                  ))}
                </ul>
              </Alert>
            )
          )}
          {change.rollout && <RolloutPlan rollout={change.rollout} />}
          <Details change={change} />
          {change.secret ? (
            <p className="muster-subtle">The content is hidden because the item is secret.</p>
          ) : (
            <>
              <UnifiedDiff itemName={item} text={change.unified} />
              {!change.delete && (
                <Button variant="link" isInline onClick={() => download(change)}>
                  Download proposed content
                </Button>
              )}
            </>
          )}
        </CardBody>
      )}
    </Card>
  );
}

/** The rollout plan, which is approved along with the content. */
function RolloutPlan({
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
      {failures ? `after ${failures + 1} client failures` : "at the first client failure"}.
      {service && ` Unhealthy canary instances of ${service} count as failures.`}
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

/** The metadata that changes. */
function Details({ change }: { change: RequestedItem }) {
  const newValues: Readonly<Record<string, string | undefined>> = {
    type: change.contentType,
    owner: change.owner,
    description: change.description,
    labels: Object.entries(change.labels ?? {})
      .map(([name, value]) => `${name}=${value}`)
      .join(", "),
  };
  // For a new item, list all metadata that is set.
  const names =
    change.base === 0 && !change.delete
      ? Object.keys(newValues).filter((name) => newValues[name])
      : change.differs;
  return names.map((name) => (
    <p key={name}>
      New {name}: <b>{newValues[name] || "none"}</b>
    </p>
  ));
}
