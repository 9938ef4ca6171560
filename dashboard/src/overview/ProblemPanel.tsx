import { Button, ExpandableSection } from "@patternfly/react-core";
import CheckIcon from "@patternfly/react-icons/dist/esm/icons/check-circle-icon";
import DangerIcon from "@patternfly/react-icons/dist/esm/icons/exclamation-circle-icon";
import WarningIcon from "@patternfly/react-icons/dist/esm/icons/exclamation-triangle-icon";
import InfoIcon from "@patternfly/react-icons/dist/esm/icons/info-circle-icon";
import { Fragment, useState } from "react";
import { Link } from "react-router";
import type { Schemas } from "../api/http";
import { resourceIn, usePermissions } from "../api/permissions";
import { applicationAddress } from "../ui/addresses";
import { ConfigStatus } from "../ui/ConfigStatus";
import { formatCount, formatNumber } from "../ui/numbers";
import { useDefaultNamespace } from "../ui/useDefaultNamespace";
import { APPLICATION_KINDS, areaOf, headline, linkOf, type Area, type Problem } from "./problems";

const SHOWN_DEFAULT = 8;
const NAMES_MAX = 3;
const ICONS = { danger: DangerIcon, warning: WarningIcon, info: InfoIcon, success: CheckIcon };
const STATES: Readonly<Record<string, keyof typeof ICONS>> = {
  critical: "danger",
  warning: "warning",
};

function StateIcon({ state }: { state: keyof typeof ICONS }) {
  const Icon = ICONS[state];
  return <Icon className={`overview-icon overview-${state}`} aria-hidden />;
}

/** The problems of one area under a summary. The operations are shown only if they have any. */
export function ProblemPanel({
  area,
  list,
  hasFailed,
  note,
}: {
  area: Area;
  /** Undefined while it loads, and if that has failed. */
  list: Schemas["ProblemList"] | undefined;
  hasFailed: boolean;
  note?: string | undefined;
}) {
  const problems = list?.problems.filter((each) => areaOf(each) === area) ?? [];
  if (area === "Operations" && problems.length === 0) return null;
  const unknown = hasFailed
    ? (["warning", "status unknown"] as const)
    : (["info", "checking…"] as const);
  const [state, summary] = list
    ? ([STATES[problems[0]?.severity ?? ""] ?? "success", headline(area, problems)] as const)
    : unknown;
  return (
    <section className={`overview-state overview-state-${state}`}>
      <div className="overview-headline" role="status">
        <StateIcon state={state} />
        <div>
          <h2>
            {area}: {summary}
          </h2>
          {note && <p className="muster-subtle">{note}</p>}
        </div>
      </div>
      {problems.length > 0 && (
        <Rows
          label={area === "Applications" ? "Needs attention" : `${area} alerts`}
          problems={problems}
        />
      )}
    </section>
  );
}

/** What the setup lacks for production. It is collapsed, because an evaluation needs none of it. */
export function SetupAdvice({ list }: { list: Schemas["ProblemList"] }) {
  const advice = list.problems.filter((each) => areaOf(each) === "Setup");
  return (
    advice.length > 0 && (
      <ExpandableSection
        toggleText={`${formatCount(advice.length, "recommendation")} for the setup`}
      >
        <Rows label="Recommendations" problems={advice} />
      </ExpandableSection>
    )
  );
}

function Rows({ label, problems }: { label: string; problems: readonly Problem[] }) {
  const [showsAll, setShowsAll] = useState(false);
  const shown = showsAll ? problems : problems.slice(0, SHOWN_DEFAULT);
  return (
    <ul className="overview-alerts" aria-label={label}>
      {shown.map((problem) => (
        <Row key={`${problem.namespace ?? ""} ${problem.summary}`} problem={problem} />
      ))}
      {problems.length > shown.length && (
        <li>
          <Button variant="link" isInline onClick={() => setShowsAll(true)}>
            Show more
          </Button>
        </li>
      )}
    </ul>
  );
}

function Row({ problem }: { problem: Problem }) {
  const { kind, severity, namespace = "", applications, summary, remedy } = problem;
  const { can, canWithin } = usePermissions();
  const hasPages = canWithin("read", resourceIn(namespace, "configs"));
  const link = linkOf(problem, useDefaultNamespace(), can("admin", "/access"));
  const { status, tab } = APPLICATION_KINDS[kind] ?? {};
  const more = applications.length - NAMES_MAX;
  return (
    <li>
      <StateIcon state={STATES[severity] ?? "info"} />
      <div>
        {applications.length > 0 && (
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
            {more > 0 && ` and ${formatNumber(more)} more`} in {namespace}{" "}
            {status && <ConfigStatus status={status} />}
          </p>
        )}
        <p>{summary}</p>
        <span>{remedy}</span>
      </div>
      {link && <Link to={link.to}>{link.name}</Link>}
    </li>
  );
}
