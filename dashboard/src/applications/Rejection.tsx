import { Alert } from "@patternfly/react-core";
import { Link } from "react-router";
import { applicationAddress, itemAddress } from "../ui/addresses";
import { formatCount } from "../ui/numbers";
import { nameOf, type Application } from "./api";

/** Says which published file the application's processes reject, and why. */
export function Rejection({
  namespace,
  application: { name, processes },
}: {
  namespace: string;
  application: Application;
}) {
  // The picture of a rollout shows the rejections of its canary.
  const rejections = processes.flatMap((process) => {
    const item = process.items.find(
      ({ status, revision, published }) => status === "rejecting" && revision === published,
    );
    return item ? [{ process, item }] : [];
  });
  const [first] = rejections;
  if (first === undefined) return null;
  return (
    <Alert
      isInline
      component="p"
      variant="danger"
      title={`${formatCount(rejections.length, "process rejects", "processes reject")} the published configuration`}
    >
      <p className="muster-message">
        {nameOf(first.process)} on{" "}
        <Link to={itemAddress(namespace, first.item.name)}>{first.item.name}</Link>:{" "}
        <span className="muster-mono">{first.item.failure}</span>
      </p>
      Correct the value, or{" "}
      <Link to={applicationAddress(namespace, name, "timeline")}>
        find the change in the timeline
      </Link>{" "}
      and roll it back.
    </Alert>
  );
}
