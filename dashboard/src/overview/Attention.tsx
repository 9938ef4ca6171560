import { Button } from "@patternfly/react-core";
import { useQueries } from "@tanstack/react-query";
import { Fragment, useState } from "react";
import { Link } from "react-router";
import { applicationsQuery } from "../api/applications";
import { resourceIn, usePermissions } from "../api/permissions";
import { applicationAddress } from "../ui/addresses";
import { ConfigStatus } from "../ui/ConfigStatus";
import { formatCount, formatNumber } from "../ui/numbers";
import { StatePanel } from "./AlertPanel";
import { useFailingServices, useRejectedItems, useStalledRollouts } from "./api";
import { concernsOf, type Concern } from "./attention";
import { failedSourceAlerts, loadingSources } from "./sources";

const SHOWN_DEFAULT = 8;
const SHOWN_MAX = 200;
const NAMES_MAX = 3;
/** The rollouts of further namespaces are listed without their applications. */
const NAMESPACES_MAX = 10;

/** The applications of all namespaces that are rejecting, halted, waiting or unhealthy. */
export function Attention() {
  const rejections = useRejectedItems();
  const rollouts = useStalledRollouts();
  const services = useFailingServices();
  const [showsAll, setShowsAll] = useState(false);
  const namespaces = [...new Set(rollouts.data?.map(({ namespace }) => namespace))];
  const lists = useQueries({ queries: namespaces.slice(0, NAMESPACES_MAX).map(applicationsQuery) });
  const concerns = concernsOf(
    rejections.data ?? [],
    rollouts.data ?? [],
    services.data?.services ?? [],
    (namespace, item) =>
      lists[namespaces.indexOf(namespace)]?.data?.applications
        .filter((application) => application.rollouts.includes(item))
        .map(({ name }) => name) ?? [],
  );

  const sources = { "rejected items": rejections, rollouts, services };
  const [failure] = failedSourceAlerts(sources);
  const isLoading = loadingSources(sources).length > 0;
  const isPartial = services.data?.complete === false;
  const summary = () => {
    if (concerns.length === 0) {
      return failure ? "status unknown" : isLoading ? "checking…" : "none needs attention";
    }
    return `${isPartial ? "more than " : ""}${formatCount(concerns.length, "problem needs", "problems need")} attention`;
  };
  const state = () => {
    if (concerns.some(({ status }) => status === "rejecting" || status === "halted"))
      return "danger";
    if (concerns.length > 0 || failure) return "warning";
    return isLoading ? "info" : "success";
  };
  const shown = concerns.slice(0, showsAll ? SHOWN_MAX : SHOWN_DEFAULT);
  return (
    <StatePanel
      state={state()}
      heading={`Applications: ${summary()}`}
      note={failure && `${failure.title}. ${failure.advice}`}
    >
      {shown.length > 0 && (
        <ul className="overview-alerts overview-concerns" aria-label="Needs attention">
          {shown.map((concern) => (
            <Row key={`${concern.status} ${concern.subject.to}`} concern={concern} />
          ))}
          {!showsAll && concerns.length > shown.length && (
            <li>
              <Button variant="link" isInline onClick={() => setShowsAll(true)}>
                Show more
              </Button>
            </li>
          )}
        </ul>
      )}
    </StatePanel>
  );
}

function Row({ concern }: { concern: Concern }) {
  const { status, namespace, applications, tab, reason, subject } = concern;
  const hasPages = usePermissions().canWithin("read", resourceIn(namespace, "configs"));
  const more = applications.length - NAMES_MAX;
  return (
    <li>
      <span>
        <ConfigStatus status={status} />
      </span>
      <div>
        <p>
          {applications.slice(0, NAMES_MAX).map((name, index) => (
            <Fragment key={name}>
              {index > 0 && ", "}
              <strong>
                {hasPages ? (
                  <Link to={applicationAddress(namespace, name, tab)}>{name}</Link>
                ) : (
                  name
                )}
              </strong>
            </Fragment>
          ))}
          {more > 0 && ` and ${formatNumber(more)} more`} in {namespace}
        </p>
        <span>{reason}</span>
      </div>
      <Link to={subject.to}>{subject.name}</Link>
    </li>
  );
}
