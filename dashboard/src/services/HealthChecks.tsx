import { Title } from "@patternfly/react-core";
import { When } from "../ui/time";
import type { InstanceDetail } from "./api";
import { describeCheck, lookedAt } from "./checks";
import { StandingLabel } from "./Parts";

/** Lists the components of an instance's health: its lease, self-reported status and checks. */
export function HealthChecks({ instance }: { instance: InstanceDetail }) {
  const { components, checks = [], ttlSeconds } = instance;
  const looks = new Map<string, string>();
  if (ttlSeconds !== undefined) looks.set("lease", `TTL ${ttlSeconds} s`);
  for (const check of checks) looks.set(`check:${check.id}`, describeCheck(check));
  for (const name of Object.keys(components)) {
    if (!looks.has(name)) looks.set(name, name === "heartbeat" ? "self-reported status" : "");
  }
  if (looks.size === 0) return null;
  return (
    <section>
      <Title headingLevel="h3" size="md">
        Checks
      </Title>
      <ul className="services-looks" aria-label="Checks">
        {[...looks].map(([name, what]) => {
          const found = components[name];
          return (
            <li key={name}>
              <StandingLabel standing={found?.health ?? "passing"} />
              <div>
                <strong>{lookedAt(name)}</strong> <span className="muster-subtle">{what}</span>
                {found && (
                  <div>
                    {found.output}{" "}
                    <span className="muster-subtle">
                      <When at={found.sinceMillis} />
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
