import { Title } from "@patternfly/react-core";
import { RelativeTime } from "../ui/time";
import type { InstanceDetail } from "./api";
import { describeCheck, componentName } from "./checks";
import { StatusLabel } from "../ui/StatusLabel";

/** Lists the components of an instance's health: its lease, self-reported status and checks. */
export function HealthChecks({ instance }: { instance: InstanceDetail }) {
  const { components, checks = [], ttlSeconds } = instance;
  const descriptions = new Map<string, string>();
  if (ttlSeconds !== undefined) descriptions.set("lease", `TTL ${ttlSeconds} s`);
  for (const check of checks) descriptions.set(`check:${check.id}`, describeCheck(check));
  for (const name of Object.keys(components)) {
    if (!descriptions.has(name))
      descriptions.set(name, name === "heartbeat" ? "self-reported status" : "");
  }
  if (descriptions.size === 0) return null;
  return (
    <section>
      <Title headingLevel="h3" size="md">
        Checks
      </Title>
      <ul className="services-checks" aria-label="Checks">
        {[...descriptions].map(([name, description]) => {
          const component = components[name];
          return (
            <li key={name}>
              <StatusLabel status={component?.health ?? "passing"} />
              <div>
                <strong>{componentName(name)}</strong>{" "}
                <span className="muster-subtle">{description}</span>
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
    </section>
  );
}
