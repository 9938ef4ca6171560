import { formatCount, formatNumber } from "../ui/numbers";
import { Software } from "../ui/Software";
import { formatDuration } from "../ui/time";
import type { ConsumerGroup } from "./api";

/** Clients repeat their reads more often than this, so an idle one may have left. */
const IDLE_SECONDS = 60;

/** Lists groups of consumers, and how many clients they leave out. */
export function Consumers({ groups, total }: { groups: readonly ConsumerGroup[]; total: number }) {
  const omitted = groups.reduce((rest, { clients }) => rest - clients, total);
  return (
    <ul className="migration-list">
      {groups.map(({ client, service, clients, heardSecondsAgo, ...software }, index) => (
        <li key={index}>
          {service === undefined
            ? client
            : `${service} (${clients > 1 ? formatCount(clients, "client") : client})`}{" "}
          via <Software {...software} />
          {heardSecondsAgo > IDLE_SECONDS && (
            <span className="muster-subtle">
              , last seen {formatDuration(heardSecondsAgo * 1000)} ago
            </span>
          )}
        </li>
      ))}
      {omitted > 0 && <li className="muster-subtle">and {formatNumber(omitted)} more</li>}
    </ul>
  );
}
