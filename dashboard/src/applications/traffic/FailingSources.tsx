import type { Schemas } from "../../api/http";
import { processName } from "../../ui/processName";

const LISTED_MAX = 5;

/** Names the loggers and clients that have failed most in each process's last minute. */
export function FailingSources({ processes }: { processes: readonly Schemas["ProcessTraffic"][] }) {
  const all = processes
    .flatMap(({ seconds, sources = [], ...rest }) =>
      sources.map((source) => ({ process: processName(rest), seconds, ...source })),
    )
    .sort((a, b) => b.failures - a.failures);
  if (all.length === 0) return null;
  const items = all.map(({ process, seconds, kind, name, failures, calls }) => (
    <li key={`${process} ${kind} ${name}`}>
      {process}{" "}
      {calls === undefined
        ? `logged ${failures} ${failures === 1 ? "error" : "errors"} from`
        : `failed ${failures} of ${calls} calls through`}{" "}
      <SourceName kind={kind} name={name} /> in the last {seconds} s
    </li>
  ));
  return (
    <div className="traffic-sources">
      <ul aria-label="Failures by source">{items.slice(0, LISTED_MAX)}</ul>
      {items.length > LISTED_MAX && (
        <details>
          <summary>{items.length - LISTED_MAX} more</summary>
          <ul>{items.slice(LISTED_MAX)}</ul>
        </details>
      )}
    </div>
  );
}

function SourceName({ kind, name }: { kind: string; name: string }) {
  if (name !== "*") return <code>{name}</code>;
  return kind === "log" ? "other loggers" : "unnamed clients";
}
