import { Alert, Button } from "@patternfly/react-core";
import { useState } from "react";
import { call } from "../api/http";
import { ConfirmByName } from "../ui/ConfirmByName";
import { notify } from "../ui/notices";
import { formatNumber } from "../ui/numbers";
import { RelativeTime } from "../ui/time";
import type { Protection, ServiceName } from "../api/instances";
import { SERVICE } from "./api";

/**
 * Confirms ending a service's or zone's mass-failure protection, which keeps its expired instances
 * in discovery results.
 */
export function EndProtection({
  kind,
  name,
  onConfirm,
  onClose,
}: {
  kind: "service" | "zone";
  name: string;
  onConfirm: () => Promise<unknown>;
  onClose: () => void;
}) {
  return (
    <ConfirmByName
      title={`End protection for this ${kind}?`}
      name={name}
      action="End protection"
      onConfirm={async () => {
        await onConfirm();
        notify(`Protection ended for ${name}`);
      }}
      onClose={onClose}
    >
      <p>
        Instances with expired leases stop receiving traffic and are removed after their grace
        period. Continue only if you know that they are down.
      </p>
    </ConfirmByName>
  );
}

/** Explains that a service is protected after a mass failure, and offers to end the protection. */
export function ProtectedAlert({
  name,
  protection,
  canEnd,
}: {
  name: ServiceName;
  protection: Protection;
  canEnd: boolean;
}) {
  const [ending, setEnding] = useState<Protection>();
  return (
    <>
      <Alert
        component="p"
        isInline
        variant="warning"
        title={`Protected: ${formatNumber(protection.lost)} of ${formatNumber(protection.of)} instances stopped sending heartbeats`}
        actionLinks={
          canEnd && (
            <Button variant="link" isInline onClick={() => setEnding(protection)}>
              End protection
            </Button>
          )
        }
      >
        This may be a network partition, so discovery keeps returning the last healthy instances
        until heartbeats resume. Protection ends <RelativeTime at={protection.untilMillis} /> at the
        latest.
      </Alert>
      {ending && (
        <EndProtection
          kind="service"
          name={name.service}
          onConfirm={() =>
            call("DELETE", `${SERVICE}/protection`, {
              path: name,
              query: { sinceMillis: ending.sinceMillis },
            })
          }
          onClose={() => setEnding(undefined)}
        />
      )}
    </>
  );
}
