import { Label, type LabelProps } from "@patternfly/react-core";
import { Link } from "react-router";
import { serviceAddress } from "../../ui/addresses";
import { formatCount, formatNumber } from "../../ui/numbers";
import { awaitedBy } from "../../ui/rollout/awaited";
import type { Progress } from "./api";

type Application = Progress["applications"][number];

/** The server's name for the clients that belong to no known application. */
const OTHERS = "application";

/** A shared file can have thousands of readers. */
const SHOWN_MAX = 24;

const COLORS: Readonly<Record<Application["verdict"], LabelProps["color"]>> = {
  failing: "red",
  "not-tried": "grey",
  "needs-restart": "orange",
  applied: "green",
  healthy: "green",
  received: "blue",
};

/** Shows how each application's clients and instances fare with a canary, failing ones first. */
export function ApplicationProgress({ progress }: { progress: Progress }) {
  const applications = progress.applications
    .filter((application) => application.name !== OTHERS || clientCount(application) > 0)
    .sort((one, other) => Number(isFailing(other)) - Number(isFailing(one)));
  if (applications.length === 0) {
    return <p className="muster-subtle">No client has received the canary.</p>;
  }
  return (
    <ul className="request-applications" aria-label="Canary progress">
      {applications.slice(0, SHOWN_MAX).map((application) => (
        <Entry key={application.name} progress={progress} application={application} />
      ))}
      {applications.length > SHOWN_MAX && (
        <li className="muster-subtle">
          and {formatCount(applications.length - SHOWN_MAX, "more application")}
        </li>
      )}
    </ul>
  );
}

function clientCount({ received, applied, needsRestart, failed }: Application): number {
  return received + applied + needsRestart + failed;
}

function isFailing({ verdict }: Application): boolean {
  return verdict === "failing";
}

function Entry({ progress, application }: { progress: Progress; application: Application }) {
  const { namespace } = progress;
  const awaited = awaitedBy(progress);
  const { name, received, applied, needsRestart, failed } = application;
  const { verdict, instances, healthyCanaries, failedCanaries } = application;
  const withoutCanary = instances - clientCount(application);
  const results = (
    [
      ["applied", applied, "applied"],
      ["restart", needsRestart, `waiting for a ${awaited}`],
      ["failed", failed, "failed"],
      ["received", received, "received without a report"],
    ] as const
  ).filter(([, count]) => count > 0);
  return (
    <li>
      <div className="request-application">
        <b>{name === OTHERS ? "Other clients" : name}</b>
        <Label isCompact color={COLORS[verdict]}>
          {verdict === "needs-restart" ? `needs ${awaited}` : verdict.replace("-", " ")}
        </Label>
      </div>
      <div className="request-results" aria-hidden>
        {results.map(([kind, count]) => (
          <span key={kind} className={`request-${kind}`} style={{ flexGrow: count }} />
        ))}
        {withoutCanary > 0 && <span style={{ flexGrow: withoutCanary }} />}
      </div>
      <p>
        {results.map(([, count, text]) => `${formatNumber(count)} ${text}`).join(" · ") ||
          "No client has received it"}
      </p>
      {instances > 0 && (
        <p className="muster-subtle">
          <Link to={serviceAddress(namespace, name)}>{formatCount(instances, "instance")}</Link>
          {healthyCanaries > 0 &&
            ` · ${formatCount(healthyCanaries, "healthy canary", "healthy canaries")}`}
          {failedCanaries > 0 &&
            ` · ${formatCount(failedCanaries, "failed canary", "failed canaries")}`}
        </p>
      )}
    </li>
  );
}
