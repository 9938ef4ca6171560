import { Alert, Button } from "@patternfly/react-core";
import { Link } from "react-router";
import { call } from "../api/http";
import { useInstances, type ServiceName } from "../api/instances";
import { formatNumber } from "../ui/numbers";
import { RelativeTime } from "../ui/time";
import { SERVICE, useCanOnService, useHistory } from "./api";
import { useAction } from "./useAction";

/** Says if a service is down, lost or degraded, and offers its history and a dismissal. */
export function OutageAlert({ name }: { name: ServiceName }) {
  const list = useInstances(name).data;
  const history = useHistory(name).data;
  const canWrite = useCanOnService("write", name);
  const dismiss = useAction(async () => {
    await call("DELETE", `${SERVICE}/outage`, { path: name });
    return `No crashed instance of ${name.service} is expected any longer`;
  });
  if (list === undefined) return null;
  const lostMillis = list.instances.length === 0 ? history?.lostMillis : undefined;
  const isDown =
    lostMillis !== undefined ||
    (list.complete &&
      list.instances.length > 0 &&
      !list.instances.some(({ traffic }) => traffic.result === "serving"));
  if (!isDown && !history?.degraded) return null;
  return (
    <Alert
      isInline
      component="p"
      variant={isDown ? "danger" : "warning"}
      className="services-down"
      title={
        isDown || history === undefined
          ? `No instance of ${name.service} is serving in this region`
          : `Only ${formatNumber(history.serving)} of ${formatNumber(history.expected)} expected instances are serving`
      }
      actionLinks={
        <>
          <Link to="?tab=history">Show the history</Link>
          {canWrite && (lostMillis !== undefined || history?.missing) && (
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
          Its last instance crashed, and was removed <RelativeTime at={lostMillis} />.
        </>
      )}
    </Alert>
  );
}
