import { Alert } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { Link } from "react-router";
import { waitingTitle } from "../../api/rollouts";
import { itemAddress } from "../../ui/addresses";
import { ServerText } from "../../ui/ServerText";
import type { Progress } from "./api";
import { processName } from "../../ui/processName";

/** Says why a canary waits or stopped, or how it ended, and lists the clients that failed to apply it. */
export function CanaryStatus({ progress, isFromGit }: { progress: Progress; isFromGit: boolean }) {
  const { state, rollout, untried, untriedApplications, failures } = progress;
  const failed = failures.length > 0 && <Failures progress={progress} />;
  const alert = (variant: "danger" | "warning" | "info", title: string, text?: string) => (
    <Alert isInline component="p" variant={variant} title={title} className="request-status">
      {text && (
        <p>
          <ServerText text={text} />
        </p>
      )}
      {failed}
    </Alert>
  );
  if (progress.rolledBack) return alert("info", "This change was published and then rolled back.");
  const why = rollout?.why;
  switch (state) {
    case "halted":
      return alert("danger", "Halted. The change is not published.", why);
    case "paused":
      return alert("warning", "Paused. Canary clients keep the change.", why);
    case "aborted":
      return alert(
        "info",
        "Aborted. Nothing was published.",
        [
          progress.why,
          isFromGit && "These files stay as they are until a commit changes them again.",
        ]
          .filter(Boolean)
          .join(" "),
      );
    case "running":
      if (rollout?.waiting) return alert("warning", waitingTitle(rollout), why);
      return failed && alert("warning", "Some clients failed to apply the change.");
    default:
      return (
        untried &&
        alert(
          "warning",
          "Published before every application had tried it.",
          untriedApplications.length > 0 ? `Untried: ${untriedApplications.join(", ")}` : undefined,
        )
      );
  }
}

function Failures({ progress: { namespace, failures } }: { progress: Progress }) {
  return (
    <div className="request-failures" role="region" aria-label="Failures" tabIndex={0}>
      <Table aria-label="Failed clients" variant="compact" borders={false}>
        <Thead>
          <Tr>
            <Th>Client</Th>
            <Th>File</Th>
            <Th>Reason</Th>
          </Tr>
        </Thead>
        <Tbody>
          {failures.map(({ item, reason, ...process }, index) => (
            <Tr key={index}>
              <Td dataLabel="Client" width={20} modifier="breakWord">
                {processName(process)}
              </Td>
              <Td dataLabel="File" width={25} modifier="breakWord">
                {item && <Link to={itemAddress(namespace, item)}>{item}</Link>}
              </Td>
              <Td dataLabel="Reason" modifier="breakWord" className="muster-mono">
                {reason}
              </Td>
            </Tr>
          ))}
        </Tbody>
      </Table>
    </div>
  );
}
