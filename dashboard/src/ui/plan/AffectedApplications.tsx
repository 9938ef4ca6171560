import { Alert, Label } from "@patternfly/react-core";
import { useState } from "react";
import { Link } from "react-router";
import type { Schemas } from "../../api/http";
import { instanceAddress } from "../addresses";
import { formatCount, formatList } from "../numbers";
import { ValueChanges } from "./ValueChanges";

type Application = Schemas["ApplicationChange"];

/** With more entries than this, all start collapsed. */
const EXPANDED_MAX = 3;

/** The applications whose effective values change, with the keys and their live instances. */
export function AffectedApplications({
  namespace,
  applications,
  isTruncated,
}: {
  namespace: string;
  applications: readonly Application[];
  isTruncated: boolean;
}) {
  if (applications.length === 0 && !isTruncated) return null;
  return (
    <section className="plan-item" aria-label="Affected applications">
      <h2>Affected applications</h2>
      {applications.map((application) => (
        <Entry
          key={`${application.name} ${scopeOf(application)}`}
          namespace={namespace}
          application={application}
          startsOpen={applications.length <= EXPANDED_MAX}
        />
      ))}
      {isTruncated && (
        <p className="muster-subtle">
          More applications may be affected: some are hidden from you, or beyond a limit.
        </p>
      )}
    </section>
  );
}

/** Describes the clients that see a change, such as "default, prod · zone=a". */
function scopeOf({ profiles, labels }: Application): string {
  const conditions = Object.entries(labels).map(([name, value]) => `${name}=${value}`);
  return [profiles.join(", "), ...conditions].join(" · ");
}

function Entry({
  namespace,
  application,
  startsOpen,
}: {
  namespace: string;
  application: Application;
  startsOpen: boolean;
}) {
  const { name, keys, keyCount, secrets, problem, instances, instanceCount } = application;
  const [isOpen, setOpen] = useState(startsOpen);
  const title = name === "application" ? "Any other application" : name;
  return (
    <details
      className="plan-application"
      open={isOpen}
      onToggle={({ currentTarget }) => setOpen(currentTarget.open)}
    >
      <summary>
        <b>{title}</b> <span className="muster-subtle">{scopeOf(application)}</span>{" "}
        {keyCount > 0 && <Label isCompact>{formatCount(keyCount, "key")}</Label>}{" "}
        {instanceCount > 0 && (
          <Label isCompact color="blue">
            {formatCount(instanceCount, "instance")}
          </Label>
        )}{" "}
        {application.mayRestart && (
          <Label isCompact color="yellow">
            {application.downDuringRestart ? "down if it restarts" : "may restart"}
          </Label>
        )}{" "}
        {problem !== undefined && (
          <Label isCompact status="danger">
            fails to load
          </Label>
        )}
      </summary>
      {isOpen && (
        <div className="plan-item">
          {problem !== undefined && (
            <Alert isInline component="p" variant="danger" title={problem} />
          )}
          <ValueChanges
            label={`Changed keys of ${title}, ${scopeOf(application)}`}
            heading="Key"
            changes={keys}
          />
          {keyCount > keys.length && (
            <p className="muster-subtle">and {formatCount(keyCount - keys.length, "more key")}</p>
          )}
          {secrets.length > 0 && <p>Secret values may change in {formatList(secrets)}.</p>}
          {application.withheld && (
            <p>These values may be overridden by secrets in {formatList(application.withheld)}.</p>
          )}
          {instanceCount > 0 && (
            <ul className="plan-instances" aria-label={`Instances of ${name}`}>
              {instances.map(({ id, address, port, health }) => (
                <li key={id}>
                  <Link to={instanceAddress(namespace, name, id)}>{id}</Link>{" "}
                  <span className="muster-subtle">
                    {address}:{port}, {health}
                  </span>
                </li>
              ))}
              {instanceCount > instances.length && (
                <li className="muster-subtle">and {instanceCount - instances.length} more</li>
              )}
            </ul>
          )}
        </div>
      )}
    </details>
  );
}
