import { formatNumber } from "../ui/numbers";

/** Shows the healthy fraction of a service. Drained instances are not drawn as failures. */
export function HealthBar({
  passing,
  drained,
  total,
  remote = 0,
}: {
  passing: number;
  drained: number;
  total: number;
  /** The instances in other regions, which the other counts leave out. */
  remote?: number;
}) {
  const part = (count: number) => ({ width: `${total === 0 ? 0 : (100 * count) / total}%` });
  return (
    <span className="services-health">
      <span className={total === 0 ? "services-bar services-none" : "services-bar"} aria-hidden>
        <span style={part(passing)} />
        <span className="services-drained" style={part(drained)} />
      </span>
      <span className="services-number">
        {formatNumber(passing)}/{formatNumber(total)}
      </span>
      {drained > 0 && <span className="muster-subtle">{formatNumber(drained)} drained</span>}
      {remote > 0 && <span className="muster-subtle">{formatNumber(remote)} in other regions</span>}
    </span>
  );
}
