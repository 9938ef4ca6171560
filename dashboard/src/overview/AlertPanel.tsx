import CheckIcon from "@patternfly/react-icons/dist/esm/icons/check-circle-icon";
import DangerIcon from "@patternfly/react-icons/dist/esm/icons/exclamation-circle-icon";
import WarningIcon from "@patternfly/react-icons/dist/esm/icons/exclamation-triangle-icon";
import InfoIcon from "@patternfly/react-icons/dist/esm/icons/info-circle-icon";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { bySeverity, headline, type Alert } from "./alerts";
import { loadingSources, failedSourceAlerts, type AlertSources } from "./sources";

const ICONS = { danger: DangerIcon, warning: WarningIcon, info: InfoIcon, success: CheckIcon };

function SeverityIcon({ severity }: { severity: keyof typeof ICONS }) {
  const Icon = ICONS[severity];
  return <Icon className={`overview-icon overview-${severity}`} aria-hidden />;
}

/** A box with the state of one area as its heading. */
export function StatePanel({
  state,
  heading,
  note,
  children,
}: {
  state: keyof typeof ICONS;
  heading: string;
  note: string | undefined;
  children: ReactNode;
}) {
  return (
    <section className={`overview-state overview-state-${state}`}>
      <div className="overview-headline" role="status">
        <SeverityIcon severity={state} />
        <div>
          <h2>{heading}</h2>
          {note && <p className="muster-subtle">{note}</p>}
        </div>
      </div>
      {children}
    </section>
  );
}

/** The alerts of one area under a summary, the most severe first. */
export function AlertPanel({
  title,
  note,
  detected,
  sources = {},
  hideIfEmpty = false,
}: {
  title: string;
  note?: string;
  detected: readonly Alert[];
  /** The queries behind the alerts. A failed query is an alert too. */
  sources?: AlertSources;
  hideIfEmpty?: boolean;
}) {
  const alerts = bySeverity([...detected, ...failedSourceAlerts(sources)]);
  if (hideIfEmpty && alerts.length === 0) return null;
  const loading = loadingSources(sources);
  const worst = alerts[0]?.severity ?? "info";
  const state = worst === "info" && loading.length === 0 ? "success" : worst;
  return (
    <StatePanel state={state} heading={`${title}: ${headline(alerts, loading)}`} note={note}>
      {alerts.length > 0 && (
        <ul className="overview-alerts" aria-label={`${title} alerts`}>
          {alerts.map((alert) => (
            <li key={alert.title}>
              <SeverityIcon severity={alert.severity} />
              <div>
                <strong>{alert.title}</strong>
                <span>{alert.advice}</span>
              </div>
              {alert.link && <Link to={alert.link.to}>{alert.link.name}</Link>}
            </li>
          ))}
        </ul>
      )}
    </StatePanel>
  );
}
