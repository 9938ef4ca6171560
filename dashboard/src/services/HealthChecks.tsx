import { Alert, Button, Title } from "@patternfly/react-core";
import { useState } from "react";
import type { ServiceName } from "../api/instances";
import { RelativeTime } from "../ui/time";
import { useCanOnService, type InstanceDetail } from "./api";
import { CheckDialog } from "./CheckDialog";
import {
  describeCheck,
  componentName,
  componentStatus,
  hasEditableChecks,
  isUnchecked,
  newCheck,
  type Check,
} from "./checks";
import { StatusLabel } from "../ui/StatusLabel";

/** Lists the components of an instance's health: its lease, self-reported status and checks. */
export function HealthChecks({
  service,
  instance,
}: {
  service: ServiceName;
  instance: InstanceDetail;
}) {
  const [edited, setEdited] = useState<Check>();
  const canEdit = useCanOnService("register", service) && hasEditableChecks(instance);
  const { components, checks = [], ttlSeconds } = instance;
  const descriptions = new Map<string, string>();
  if (ttlSeconds !== undefined) descriptions.set("lease", `TTL ${ttlSeconds} s`);
  for (const check of checks) descriptions.set(`check:${check.id}`, describeCheck(check));
  for (const name of Object.keys(components)) {
    if (!descriptions.has(name))
      descriptions.set(name, name === "heartbeat" ? "self-reported status" : "");
  }
  if (descriptions.size === 0 && !isUnchecked(instance)) return null;
  return (
    <section>
      <Title headingLevel="h3" size="md">
        Checks
      </Title>
      {isUnchecked(instance) && (
        <Alert
          isInline
          isPlain
          component="p"
          variant="warning"
          title="Nothing checks this instance"
        >
          It has no lease and no health check, so Muster will not notice if it goes down.
        </Alert>
      )}
      {instance.unchecked !== undefined && (
        <Alert
          isInline
          isPlain
          component="p"
          variant="warning"
          title="No node can check this instance"
        >
          It keeps its last health, so Muster will not notice if it goes down or recovers.
        </Alert>
      )}
      <ul className="services-checks" aria-label="Checks">
        {[...descriptions].map(([name, description]) => {
          const component = components[name];
          const check = checks.find(({ id }) => name === `check:${id}`);
          return (
            <li key={name}>
              <StatusLabel status={componentStatus(name, component)} />
              <div>
                <strong>{componentName(name)}</strong>{" "}
                <span className="muster-subtle">{description}</span>{" "}
                {canEdit && check && (
                  <Button
                    isInline
                    variant="link"
                    aria-label={`Edit ${check.id}`}
                    onClick={() => setEdited(check)}
                  >
                    Edit
                  </Button>
                )}
                {component && (
                  <div>
                    {component.output}{" "}
                    <span className="muster-subtle">
                      <RelativeTime at={component.sinceMillis} />
                    </span>
                  </div>
                )}
              </div>
            </li>
          );
        })}
      </ul>
      {canEdit && (
        <Button isInline variant="link" onClick={() => setEdited(newCheck(checks))}>
          Add check
        </Button>
      )}
      {edited && (
        <CheckDialog
          name={service}
          id={instance.id}
          original={edited}
          onClose={() => setEdited(undefined)}
        />
      )}
    </section>
  );
}
