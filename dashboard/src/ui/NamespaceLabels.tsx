import { Label } from "@patternfly/react-core";
import { currentFreeze, type Namespace } from "../api/namespaces";
import { formatCount } from "./numbers";
import { useNow } from "./time";

/** Marks a namespace that is frozen now, or whose changes require a review or a canary. */
export function NamespaceLabels({ namespace }: { namespace: Namespace }) {
  const freeze = currentFreeze(namespace, useNow());
  const { approvals } = namespace;
  return (
    <>
      {freeze && (
        <Label
          isCompact
          color="blue"
          title={`Until ${new Date(freeze.until).toLocaleString()}. ${freeze.reason}`}
        >
          Frozen
        </Label>
      )}{" "}
      {approvals > 0 && (
        <Label
          isCompact
          color="purple"
          title={`Changes need ${formatCount(approvals, "approval")}`}
        >
          Review required
        </Label>
      )}{" "}
      {namespace.requireCanary && (
        <Label isCompact color="purple">
          Canary required
        </Label>
      )}
    </>
  );
}
