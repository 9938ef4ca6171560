import type { Weight } from "./api";
import { weightsForPercent, type Traffic } from "./traffic";

/**
 * A slider that splits traffic between two selectors by percentage, regardless of their instance
 * counts.
 */
export function TrafficSplit({
  weights,
  traffic,
  onChange,
}: {
  weights: readonly Weight[];
  traffic: Traffic;
  onChange: (weights: readonly Weight[]) => void;
}) {
  const [one, other] = weights;
  const [oneCount = 0, otherCount = 0] = traffic.counts;
  const fraction = traffic.shares[0];
  const isPair = one && other && weights.length === 2;
  if (!isPair || traffic.others > 0 || oneCount === 0 || otherCount === 0 || fraction === undefined)
    return null;
  const percent = Math.round(100 * fraction);
  return (
    <div className="services-split-traffic">
      <strong>
        {one.where}: <span>{percent}%</span>
      </strong>
      <input
        type="range"
        min={0}
        max={100}
        aria-label={`Traffic percentage for ${one.where}`}
        value={percent}
        onChange={(event) => {
          const [first, second] = weightsForPercent(Number(event.target.value), [
            oneCount,
            otherCount,
          ]);
          onChange([
            { ...one, weight: first },
            { ...other, weight: second },
          ]);
        }}
      />
      <strong>
        {other.where}: <span>{100 - percent}%</span>
      </strong>
    </div>
  );
}
