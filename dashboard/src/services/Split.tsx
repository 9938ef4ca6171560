import type { Weight } from "./api";
import { split } from "./traffic";
import type { Traffic } from "./Weights";

/**
 * A slider that splits traffic between two selectors by percentage, regardless of their instance
 * counts.
 */
export function Split({
  weights,
  traffic,
  onChange,
}: {
  weights: readonly Weight[];
  traffic: Traffic;
  onChange: (weights: readonly Weight[]) => void;
}) {
  const [one, other] = weights;
  const [ones = 0, others = 0] = traffic.counts;
  const part = traffic.shares[0];
  const two = one && other && weights.length === 2;
  if (!two || traffic.others > 0 || ones === 0 || others === 0 || part === undefined) return null;
  const percent = Math.round(100 * part);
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
          const [first, second] = split(Number(event.target.value), [ones, others]);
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
