import { Alert, Button } from "@patternfly/react-core";
import { Link } from "react-router";
import { call } from "../api/http";
import type { ServiceName } from "../api/instances";
import { formatNumber } from "../ui/numbers";
import { RelativeTime } from "../ui/time";
import { SERVICE, useCanOnService, useHistory } from "./api";
import { useAction } from "./useAction";

/** Says if a service is down, degraded or impaired, and offers its history and a dismissal. */
export function OutageAlert({ name }: { name: ServiceName }) {
  const history = useHistory(name).data;
  const canWrite = useCanOnService("write", name);
  const dismiss = useAction(async () => {
    await call("DELETE", `${SERVICE}/outage`, { path: name });
    return `No crashed instance of ${name.service} is expected any longer`;
  });
  if (history === undefined || history.status === "up" || history.status === "empty") return null;
  const { lostMillis } = history;
  const isDown = history.status === "down";
  return (
    <Alert
      isInline
      component="p"
      variant={isDown ? "danger" : "warning"}
      className="services-down"
      title={
        isDown
          ? `No instance of ${name.service} is serving in this region`
          : `Only ${formatNumber(history.serving)} of ${formatNumber(history.expected)} expected instances are serving`
      }
      actionLinks={
        <>
          <Link to="?tab=history">Show the history</Link>
          {canWrite && (lostMillis !== undefined || history.missing) && (
            <Button
              variant="link"
              isInline
              isDisabled={dismiss.isPending}
              onClick={() => dismiss.mutate()}
            >
              Dismiss the crashed instances
            </Button>
          )}
        </>
      }
    >
      {lostMillis !== undefined && (
        <>
          Its last instance was lost <RelativeTime at={lostMillis} />.
        </>
      )}
    </Alert>
  );
}
