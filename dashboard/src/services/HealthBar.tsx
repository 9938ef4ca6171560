import { formatNumber } from "../ui/numbers";
import type { ServiceSummary } from "./api";

/** Shows the serving fraction of a service. Instances that are out on purpose are no failures. */
export function HealthBar({ service }: { service: ServiceSummary }) {
  const { instances, serving, unhealthy = 0, drained = 0, kept = 0, remote = 0 } = service;
  const { status, missing = 0, maintenance = 0 } = service;
  const total = instances + missing;
  const takenOut = instances - serving - unhealthy;
  const part = (count: number) => ({ width: `${total === 0 ? 0 : (100 * count) / total}%` });
  const notes = [
    [missing, "crashed"],
    [kept, "kept"],
    [drained - maintenance, "drained"],
    [maintenance, "in maintenance"],
    [takenOut - drained, "offline or weight 0"],
    [remote, "in other regions"],
  ] as const;
  return (
    <span className="services-health">
      <span
        className={status === "empty" ? "services-bar services-none" : "services-bar"}
        aria-hidden
      >
        <span style={part(serving)} />
        <span className="services-drained" style={part(takenOut)} />
      </span>
      <span className="services-number">
        {formatNumber(serving)}/{formatNumber(total)}
      </span>
      {notes.map(
        ([count, text]) =>
          count > 0 && (
            <span key={text} className="muster-subtle">
              {formatNumber(count)} {text}
            </span>
          ),
      )}
    </span>
  );
}
