import { Button } from "@patternfly/react-core";
import { useState } from "react";
import type { Schemas } from "../api/http";
import { resourceIn, usePermissions } from "../api/permissions";
import { ConfigStatus } from "../ui/ConfigStatus";
import { formatCount, formatList, formatNumber } from "../ui/numbers";
import { ServerText } from "../ui/ServerText";
import type { Application } from "./api";
import { RestartDialog, type RestartCommand } from "./RestartDialog";

/** The states that color the section, the most urgent first. */
const ACCENTS = ["stopped", "paused", "waiting", "running"];

/** The state of the rolling update and what holds its next restart, if a process has opted in. */
export function Restarts({
  namespace,
  application: { name, items, restarts },
}: {
  readonly namespace: string;
  readonly application: Pick<Application, "name" | "items" | "restarts">;
}) {
  const [command, setCommand] = useState<RestartCommand>();
  const { can } = usePermissions();
  if (restarts === undefined) return null;
  const { paused, applications: entries } = restarts;
  const states = [...entries.map(({ state }) => state), ...(paused ? ["paused"] : [])];
  const accent = ACCENTS.find((state) => states.includes(state)) ?? "idle";
  const mayPublish = (...item: string[]) =>
    can("publish", resourceIn(namespace, "configs", ...item));
  const isOwner = mayPublish() || (items.length > 0 && items.every((item) => mayPublish(item)));
  const button = (label: string, opens: RestartCommand) => (
    <Button size="sm" variant="secondary" onClick={() => setCommand(opens)}>
      {label}
    </Button>
  );
  return (
    <section className={`application-rollout application-${accent}`} aria-label="Restarts">
      <div className="application-heading">
        <h2>Restarts</h2>
        <p role="status">
          {paused &&
            `Paused in all of ${namespace} by ${paused === "operator" ? "an" : "a"} ${paused}.`}
        </p>
        {isOwner &&
          entries.some(({ canContinue }) => canContinue) &&
          button("Continue restarts", "continue")}
        {mayPublish() &&
          (paused ? button("End the pause", "unpause") : button("Pause all restarts", "pause"))}
      </div>
      {entries.map((entry) => (
        <Entry key={entry.profiles.join()} entry={entry} />
      ))}
      {command && (
        <RestartDialog
          namespace={namespace}
          app={name}
          command={command}
          onClose={() => setCommand(undefined)}
        />
      )}
    </section>
  );
}

function Entry({ entry }: { readonly entry: Schemas["ApplicationRestarts"] }) {
  const { state, profiles, restarting, why } = entry;
  return (
    <div className="application-heading">
      <ConfigStatus status={state} />
      {profiles.length > 0 && <b>{profiles.join(", ")}</b>}
      <p role="status" className="muster-message">
        {state === "idle" ? "No process that has opted in needs a restart." : counts(entry)}{" "}
        {restarting.length > 0 && `Restarting ${formatList(restarting)}. `}
        <ServerText text={why} />
      </p>
    </div>
  );
}

/** The server counts the processes only while restarts are under way. */
function counts({ updated, available, expected, left }: Schemas["ApplicationRestarts"]): string {
  if (updated !== undefined && available !== undefined && expected !== undefined)
    return `${formatNumber(updated)} updated, ${formatNumber(available)} available, ${formatNumber(expected)} expected.`;
  // This number omits the processes that a rollout has not reached yet, so 0 does not mean the end.
  return left === 0 ? "" : `${formatCount(left, "process needs", "processes need")} a restart now.`;
}
