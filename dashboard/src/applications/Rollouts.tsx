import { useQuery } from "@tanstack/react-query";
import { Link } from "react-router";
import { resourceIn, usePermissions } from "../api/permissions";
import { rolloutStatus, useRollouts, waitingTitle, type RolloutSummary } from "../api/rollouts";
import { rolloutAddress } from "../ui/addresses";
import { getRequest, isFromSource, requestsKey } from "../ui/changeRequests";
import { ConfigStatus } from "../ui/ConfigStatus";
import { formatCount, formatNumber } from "../ui/numbers";
import { NextStep } from "../ui/rollout/NextStep";
import { RolloutActions } from "../ui/rollout/RolloutActions";
import { rolloutStages } from "../ui/rollout/stages";
import { StageTrack } from "../ui/rollout/StageTrack";
import { RelativeTime } from "../ui/time";
import { ServerText } from "../ui/ServerText";
import { keyOf, nameOf, subjectOf, type Application, type Process } from "./api";

const NAMED_MAX = 12;
const DOTS_MAX = 200;

interface Props {
  readonly namespace: string;
  readonly application: Application;
}

/** A picture of each rollout that affects the application. */
export function Rollouts({ namespace, application }: Props) {
  const all = useRollouts(namespace);
  return application.rollouts.map((item) => {
    const rollout = all?.get(item);
    if (all === undefined || rollout === undefined) return null;
    const items = [...all.values()]
      .filter((each) => each === rollout || (each.request && each.request === rollout.request))
      .map(({ name }) => name);
    return <Rollout key={item} {...{ namespace, application, rollout, items }} />;
  });
}

function Rollout({
  namespace,
  application,
  rollout,
  items,
}: Props & { rollout: RolloutSummary; items: readonly string[] }) {
  const { name, request, message, author, begun } = rollout;
  const { can } = usePermissions();
  const own = items.filter((item) => can("publish", resourceIn(namespace, "configs", item)));
  const mayPublish = own.length === items.length;
  const ownPart = useRollouts(namespace)?.get(own[0] ?? "");
  const status = rolloutStatus(rollout);
  const detail = useQuery({
    queryKey: [...requestsKey(namespace), String(request)],
    queryFn: ({ signal }) => getRequest(namespace, request ?? 0, signal),
    enabled: mayPublish && status === "halted" && request !== undefined,
  }).data;
  return (
    <section
      className={`application-rollout application-${status}`}
      aria-label={`Rollout of ${name}`}
    >
      <div className="application-heading">
        <ConfigStatus status={status} />
        <h2>
          <Link to={rolloutAddress(namespace, name, request)}>
            {subjectOf(message) || items.join(", ")}
          </Link>
        </h2>
        <span className="muster-subtle">
          {author && `${author}, `}started <RelativeTime at={begun} />
        </span>
      </div>
      <div className="application-picture">
        <StageTrack stages={rolloutStages(rollout)} />
        <Canaries
          processes={application.processes}
          total={application.counts.total}
          items={items}
        />
      </div>
      <div className="application-heading">
        <p role="status" className="muster-message">
          {explain(rollout, status, application)}
        </p>{" "}
        {ownPart && (
          <RolloutActions
            namespace={namespace}
            rollout={mayPublish ? rollout : ownPart}
            onlyAbort={!mayPublish}
            canCorrect={detail !== undefined && !isFromSource(detail.request)}
          />
        )}
      </div>
    </section>
  );
}

function explain(rollout: RolloutSummary, status: string, { restarts }: Application) {
  const why = (title: string) => <ServerText text={`${title} ${rollout.why ?? ""}`} />;
  if (status === "halted") return why("Halted.");
  if (status === "paused") return why("Paused until an operator resumes it.");
  if (status === "waiting") return why(waitingTitle(rollout));
  const restarting = restarts?.applications.flatMap((each) => each.restarting);
  return <NextStep rollout={rollout} restarting={restarting} />;
}

/** Names the processes that have the change, beside a dot for each of the others. */
function Canaries({
  processes,
  total,
  items,
}: {
  processes: readonly Process[];
  total: number;
  items: readonly string[];
}) {
  const canaryOf = (process: Process) =>
    process.items.find(
      ({ name, status, revision, published }) =>
        items.includes(name) &&
        (status === "rolling-out" || (status === "rejecting" && revision !== published)),
    );
  const canaries = processes.filter(canaryOf);
  const hasFailed = (process: Process) =>
    canaryOf(process)?.status === "rejecting" || process.health === "critical";
  const dots = [...canaries.slice(NAMED_MAX), ...processes.filter((each) => !canaryOf(each))];
  const kindOf = (process: Process) => {
    if (!canaryOf(process)) return "";
    return hasFailed(process) ? "application-failed" : "application-canary";
  };
  return (
    <div>
      <p>
        <b>{formatNumber(canaries.length)}</b> of {formatCount(total, "process", "processes")}{" "}
        {canaries.length === 1 ? "is a canary" : "are canaries"}
      </p>
      <div className="application-fleet">
        {canaries.length > 0 && (
          <ul aria-label="Canaries">
            {canaries.slice(0, NAMED_MAX).map((process) => (
              <li
                key={keyOf(process)}
                className={kindOf(process)}
                title={canaryOf(process)?.failure}
              >
                {nameOf(process)}
                {hasFailed(process) && " failed"}
              </li>
            ))}
          </ul>
        )}
        {dots.slice(0, DOTS_MAX).map((process) => (
          <span key={keyOf(process)} className={kindOf(process)} title={nameOf(process)} />
        ))}
      </div>
    </div>
  );
}
