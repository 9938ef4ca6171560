import { Button, Label } from "@patternfly/react-core";
import { useEffect, useState } from "react";
import { Link } from "react-router";
import { resourceIn, usePermissions } from "../api/permissions";
import { itemAddress, requestAddress } from "../ui/addresses";
import { ConfigStatus } from "../ui/ConfigStatus";
import { AllowedLabels } from "../ui/harms/AllowedHarms";
import { Loaded } from "../ui/Loaded";
import { formatCount, formatList } from "../ui/numbers";
import { CorrectButton } from "../ui/pending/CorrectButton";
import "../ui/plan/plan.css";
import { PlanDialog } from "../ui/plan/PlanDialog";
import { RollBackChangeDialog } from "../ui/plan/RollBackChangeDialog";
import { UnifiedDiff } from "../ui/plan/UnifiedDiff";
import { RelativeTime } from "../ui/time";
import { useUrlState } from "../ui/useUrlState";
import { ServerText } from "../ui/ServerText";
import {
  isPublished,
  revisionOf,
  subjectOf,
  timeOf,
  useTimeline,
  type Application,
  type Change,
} from "./api";
import { BakeNote } from "./BakeNote";
import { EventEntry } from "./EventEntry";

/** The diffs of this many of the newest changes start open. */
const EXPANDED_MAX = 5;

/** Goes back to a point, does so without the shared files, or undoes one change. */
type Rollback = "to" | "own" | "one";

const isShared = (application: Application | undefined, item: string) =>
  application !== undefined &&
  !application.items.includes(item) &&
  !item.startsWith(`${application.name}/`);
const scrollTo = (entry: HTMLElement | null) => entry?.scrollIntoView({ block: "nearest" });
const stands = (change: Change) => isPublished(change) && change.outcome !== "rolled-back";

/** The timeline of an application, or else of the namespace. Each entry has its way back. */
export function TimelineTab({
  namespace,
  application,
}: {
  namespace: string;
  application?: Application;
}) {
  const query = useTimeline(namespace, application?.name);
  const selected = Number(useUrlState("change")[0]);
  const entries = query.data?.pages.flatMap((page) => page.entries) ?? [];
  const changes = entries.flatMap(({ change }) => change ?? []);
  const oldest = changes.at(-1)?.revision ?? Infinity;
  const { hasNextPage, fetchNextPage } = query;
  useEffect(() => {
    if (selected > 0 && selected < oldest && hasNextPage) void fetchNextPage();
  }, [selected, oldest, entries.length, hasNextPage, fetchNextPage]);
  const [dialog, setDialog] = useState<{ kind: Rollback; change: Change }>();
  const close = () => setDialog(undefined);
  const { can, canWithin } = usePermissions();
  const forbidden = (changes: readonly Change[]) =>
    [...new Set(changes.flatMap(({ items }) => items.map(({ name }) => name)))].filter(
      (item) => !can("publish", resourceIn(namespace, "configs", item)),
    );

  const actionsOf = (change: Change, later: readonly Change[]) => {
    if (!canWithin("publish", resourceIn(namespace, "configs"))) return null;
    const isOwn = forbidden([change]).length === 0;
    if (!isPublished(change)) {
      const { outcome, request, origin } = change;
      const canCorrect = isOwn && outcome === "aborted" && origin !== "git" && origin !== "region";
      return canCorrect && request && <CorrectButton namespace={namespace} number={request} />;
    }
    // A later rollback may have undone the change of a forbidden item. Only the server can tell.
    const inTheWay = forbidden(later.filter((each) => stands(each) && !each.rollback));
    const since = later.filter(stands).flatMap(({ items }) => items.map(({ name }) => name));
    const own = since.filter((item) => !isShared(application, item));
    // A user who may roll back all files gets this choice from the server's verdict.
    const offersOwn =
      application !== undefined &&
      inTheWay.length > 0 &&
      own.length > 0 &&
      !own.some((item) => inTheWay.includes(item));
    const button = (kind: Rollback, text: string, variant: "secondary" | "link") => (
      <Button size="sm" variant={variant} onClick={() => setDialog({ kind, change })}>
        {text}
      </Button>
    );
    return (
      <>
        {stands(change) && isOwn && button("one", "Roll back this change", "link")}
        {offersOwn && button("own", "Roll back own files to here", "secondary")}
        {later.some(isPublished) &&
          (inTheWay.length === 0 ? (
            button("to", "Roll back to here", "secondary")
          ) : (
            <span className="muster-subtle">
              Going back with all files needs permission to publish{" "}
              {formatList(inTheWay.slice(0, 3))}. Ask its owner, or override the values.
            </span>
          ))}
      </>
    );
  };

  return (
    <Loaded query={query}>
      {() => {
        const name = application?.name ?? namespace;
        return (
          <div className="application-stack">
            {entries.length === 0 && <p className="muster-subtle">No changes are retained.</p>}
            <ol className="application-timeline" aria-label="Timeline">
              {entries.map(({ change, ...event }) =>
                change === undefined ? (
                  <EventEntry
                    key={[event.revision, event.at, event.service, event.summary].join(" ")}
                    namespace={namespace}
                    event={event}
                  />
                ) : (
                  <li
                    key={`${change.revision} ${change.outcome} ${change.items[0]?.name}`}
                    {...(revisionOf(change) === selected && {
                      ref: scrollTo,
                      "aria-current": true,
                    })}
                  >
                    <div className="application-heading">
                      <time dateTime={change.at}>{timeOf(change)}</time>
                      <ConfigStatus status={change.outcome} />
                      {change.rollback && (
                        <Label isCompact>{change.forced ? "forced rollback" : "rollback"}</Label>
                      )}
                      <AllowedLabels allowed={change.allowed} />
                      <b className="muster-message">{subjectOf(change.message)}</b>
                      <span className="muster-spacer" />
                      {actionsOf(change, changes.slice(0, changes.indexOf(change)))}
                    </div>
                    <Details
                      namespace={namespace}
                      application={application}
                      change={change}
                      startsOpen={
                        changes.indexOf(change) < EXPANDED_MAX || revisionOf(change) === selected
                      }
                    />
                  </li>
                ),
              )}
            </ol>
            {query.hasNextPage && (
              <Button
                variant="link"
                isLoading={query.isFetchingNextPage}
                onClick={() => void query.fetchNextPage()}
              >
                Show older changes
              </Button>
            )}
            {dialog?.kind === "one" && (
              <RollBackChangeDialog
                namespace={namespace}
                revision={dialog.change.revision}
                subject={`the change of ${timeOf(dialog.change)}`}
                onClose={close}
              />
            )}
            {dialog && dialog.kind !== "one" && (
              <PlanDialog
                title={`Roll back ${name}${dialog.kind === "own" ? "'s own files" : ""} to ${timeOf(dialog.change)}`}
                action="Roll back"
                request={{
                  route: "namespaces/{namespace}/rollback",
                  path: { namespace },
                  query: {
                    to: String(dialog.change.revision),
                    app: application?.name,
                    ...(dialog.kind === "own" && { shared: false }),
                  },
                }}
                remedies={{
                  shared: dialog.kind === "to" && application && (
                    <Button
                      variant="link"
                      isInline
                      onClick={() => setDialog({ ...dialog, kind: "own" })}
                    >
                      Roll back only {application.name}'s own files
                    </Button>
                  ),
                }}
                onClose={close}
              />
            )}
          </div>
        );
      }}
    </Loaded>
  );
}

function Details({
  namespace,
  application,
  change,
  startsOpen,
}: {
  namespace: string;
  application: Application | undefined;
  change: Change;
  startsOpen: boolean;
}) {
  const revision = revisionOf(change);
  const { at, canaryAt = at, authors, commits, request, why, items, itemCount } = change;
  const [choice, setOpen] = useState<boolean>();
  const isOpen = choice ?? startsOpen;
  return (
    <>
      <p className="muster-subtle">
        <RelativeTime at={at} />
        {authors.length > 0 && ` by ${formatList(authors)}`} · revision {revision}
        {canaryAt !== at && (
          <>
            {" · canary started "}
            <RelativeTime at={canaryAt} />
          </>
        )}
        {commits.length > 0 && ` · commit ${commits.map(({ id }) => id.slice(0, 10)).join(", ")}`}
        {request !== undefined && (
          <>
            {" · "}
            <Link to={requestAddress(namespace, request)}>change request {request}</Link>
          </>
        )}
      </p>
      {why && (
        <p className="muster-message">
          <ServerText text={why} />
        </p>
      )}
      <BakeNote namespace={namespace} change={change} />
      <details open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
        <summary>
          {isOpen ? formatCount(items.length, "file") : items.map(({ name }) => name).join(", ")}
          {itemCount > items.length && ` of ${formatCount(itemCount, "file")} in the change`}
        </summary>
        {isOpen &&
          items.map(({ name, action, unified, whyNoDiff }) => (
            <div key={name} className="plan-item">
              <p>
                <Link to={itemAddress(namespace, name)}>{name}</Link>{" "}
                {application?.files.includes(name) && isShared(application, name) && (
                  <Label isCompact color="blue">
                    shared
                  </Label>
                )}{" "}
                {action === "deleted" && <Label isCompact>deleted</Label>}
              </p>
              {unified === undefined ? (
                <p className="muster-subtle">No diff. {whyNoDiff}</p>
              ) : (
                <UnifiedDiff itemName={`${name} in revision ${revision}`} text={unified} />
              )}
            </div>
          ))}
      </details>
    </>
  );
}
