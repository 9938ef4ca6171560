import { ExpandableSection } from "@patternfly/react-core";
import CheckIcon from "@patternfly/react-icons/dist/esm/icons/check-circle-icon";
import DangerIcon from "@patternfly/react-icons/dist/esm/icons/exclamation-circle-icon";
import WarningIcon from "@patternfly/react-icons/dist/esm/icons/exclamation-triangle-icon";
import InfoIcon from "@patternfly/react-icons/dist/esm/icons/info-circle-icon";
import { Fragment, useState, type ReactNode } from "react";
import { Link } from "react-router";
import { resourceIn, usePermissions } from "../api/permissions";
import { ConfigStatus } from "../ui/ConfigStatus";
import { formatCount, formatNumber } from "../ui/numbers";
import { useDefaultNamespace } from "../ui/useDefaultNamespace";
import { ServerText } from "../ui/ServerText";
import { Causes } from "./Causes";
import {
  APPLICATION_KINDS,
  causeOf,
  groupOf,
  linkOf,
  timelineOf,
  type Group,
  type Problem,
} from "./problems";

const NAMES_MAX = 3;
const ICONS = { danger: DangerIcon, warning: WarningIcon, info: InfoIcon, success: CheckIcon };
type State = keyof typeof ICONS;
const STATES: Readonly<Record<Group, State>> = {
  now: "danger",
  soon: "warning",
  notices: "info",
  advice: "info",
};

function StateIcon({ state }: { state: State }) {
  const Icon = ICONS[state];
  return <Icon className={`overview-icon overview-${state}`} aria-hidden />;
}

/** A headline in the color of a state, above any problems. */
export function ProblemPanel({
  state,
  title,
  note,
  children,
}: {
  state: State;
  title: string;
  note?: string | undefined;
  children?: ReactNode;
}) {
  return (
    <section className={`overview-state overview-state-${state}`}>
      <div className="overview-headline" role="status">
        <StateIcon state={state} />
        <div>
          <h2>{title}</h2>
          {note && <p className="muster-subtle">{note}</p>}
        </div>
      </div>
      {children}
    </section>
  );
}

/**
 * The server's problems in its order: what hurts now, what soon will, and then the rest, folded.
 *
 * @param note goes with the good news that nothing needs attention
 */
export function ProblemGroups({
  problems,
  note,
}: {
  problems: readonly Problem[];
  note: string | undefined;
}) {
  const of = (group: Group) => problems.filter((each) => groupOf(each) === group);
  const urgent = (["now", "soon"] as const).filter((group) => of(group).length > 0);
  return (
    <>
      {urgent.length === 0 && (
        <ProblemPanel state="success" title="Nothing needs attention" note={note} />
      )}
      {urgent.map((group) => (
        <ProblemPanel
          key={group}
          state={STATES[group]}
          title={`${formatCount(of(group).length, "problem needs", "problems need")} attention ${group}`}
        >
          <Rows label={`Needs attention ${group}`} problems={of(group)} />
        </ProblemPanel>
      ))}
      <Folded label="Notices" one="notice" problems={of("notices")} />
      <Folded label="Recommendations" one="setup recommendation" problems={of("advice")} />
    </>
  );
}

interface RowsProps {
  readonly label: string;
  readonly problems: readonly Problem[];
}

function Folded({ one, ...rows }: RowsProps & { one: string }) {
  const [isOpen, setOpen] = useState(false);
  return (
    rows.problems.length > 0 && (
      <ExpandableSection
        toggleText={formatCount(rows.problems.length, one)}
        isExpanded={isOpen}
        onToggle={(_, open) => setOpen(open)}
      >
        {isOpen && <Rows {...rows} />}
      </ExpandableSection>
    )
  );
}

function Rows({ label, problems }: RowsProps) {
  return (
    <ul className="overview-alerts" aria-label={label}>
      {problems.map((problem) => (
        <Row key={`${problem.namespace ?? ""} ${problem.summary}`} problem={problem} />
      ))}
    </ul>
  );
}

function Row({ problem }: { problem: Problem }) {
  const { kind, namespace = "", applications, summary, remedy } = problem;
  const { can, canWithin } = usePermissions();
  const hasPages =
    problem.scope === "service" || canWithin("read", resourceIn(namespace, "configs"));
  const link = linkOf(problem, useDefaultNamespace(), can("admin", "/access"));
  const { status } = APPLICATION_KINDS[kind] ?? {};
  const more = applications.length - NAMES_MAX;
  return (
    <li>
      <StateIcon state={STATES[groupOf(problem)]} />
      <div>
        {applications.length > 0 && (
          <p>
            {applications.slice(0, NAMES_MAX).map((name, index) => (
              <Fragment key={name}>
                {index > 0 && ", "}
                <strong>{hasPages ? <Link to={causeOf(problem, name)}>{name}</Link> : name}</strong>
              </Fragment>
            ))}
            {more > 0 && ` and ${formatNumber(more)} more`} in {namespace}{" "}
            {status && <ConfigStatus status={status} />}
          </p>
        )}
        <p>
          <ServerText text={summary} />
        </p>
        {problem.causes && (
          <Causes causes={problem.causes} timeline={hasPages ? timelineOf(problem) : undefined} />
        )}
        <span>
          <ServerText text={remedy} />
        </span>
      </div>
      {link && <Link to={link.to}>{link.name}</Link>}
    </li>
  );
}
