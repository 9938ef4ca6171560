import { Button, TextInput } from "@patternfly/react-core";
import TimesIcon from "@patternfly/react-icons/dist/esm/icons/times-icon";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { formatCount, formatNumber } from "../ui/numbers";
import type { Weight } from "./api";
import { SelectorInput } from "./SelectorField";
import type { Traffic } from "./traffic";

/** Lists the selectors with their weights and the resulting traffic. */
export function WeightTable({
  weights,
  traffic,
  onChange,
}: {
  weights: readonly Weight[];
  traffic: Traffic;
  /** Omit for a read-only table. */
  onChange?: (weights: readonly Weight[]) => void;
}) {
  const change = (index: number, part: Partial<Weight>) =>
    onChange?.(weights.map((each, at) => (at === index ? { ...each, ...part } : each)));
  return (
    <>
      <Table aria-label="Weights" variant="compact">
        <Thead>
          <Tr>
            <Th width={40}>Selector</Th>
            <Th>Serving</Th>
            <Th>Instance weight</Th>
            <Th width={25}>Traffic</Th>
            {onChange && <Th screenReaderText="Remove" />}
          </Tr>
        </Thead>
        <Tbody>
          {weights.map(({ where, weight }, index) => (
            <Tr key={index}>
              <Td dataLabel="Selector">
                {onChange ? (
                  <SelectorInput
                    aria-label={`Selector ${index + 1}`}
                    value={where}
                    onChange={(_, next) => change(index, { where: next })}
                  />
                ) : (
                  <code>{where}</code>
                )}
                {traffic.problems[index] !== undefined && (
                  <div className="services-problem">{traffic.problems[index]}</div>
                )}
              </Td>
              <Td dataLabel="Serving">{formatNumber(traffic.counts[index] ?? 0)}</Td>
              <Td dataLabel="Instance weight">
                {onChange ? (
                  <TextInput
                    type="number"
                    min={0}
                    max={10_000}
                    className="services-weight"
                    aria-label={`Weight ${index + 1}`}
                    value={weight}
                    onChange={(_, next) =>
                      change(index, {
                        weight: Math.min(10_000, Math.max(0, Math.trunc(Number(next)))),
                      })
                    }
                  />
                ) : (
                  formatNumber(weight)
                )}
              </Td>
              <Td dataLabel="Traffic">
                <TrafficBar part={traffic.shares[index]} />
              </Td>
              {onChange && (
                <Td isActionCell>
                  <Button
                    variant="plain"
                    aria-label={`Remove selector ${index + 1}`}
                    icon={<TimesIcon />}
                    onClick={() => onChange(weights.filter((_, at) => at !== index))}
                  />
                </Td>
              )}
            </Tr>
          ))}
        </Tbody>
      </Table>
      <p className="muster-subtle">
        The first matching selector applies.{" "}
        {traffic.others > 0 &&
          `The registered weight applies to ${formatCount(traffic.others, "unmatched instance")}.`}
      </p>
    </>
  );
}

function TrafficBar({ part }: { part: number | undefined }) {
  if (part === undefined) return <span className="muster-subtle">calculated after saving</span>;
  const percent = 100 * part;
  return (
    <span className="services-health">
      <span className="services-bar services-share" aria-hidden>
        <span style={{ width: `${percent}%` }} />
      </span>
      <span className="services-number">
        {percent > 0 && percent < 1 ? "< 1" : Math.round(percent)}%
      </span>
    </span>
  );
}
