import { Button } from "@patternfly/react-core";
import type { ServiceName } from "../api/instances";
import { Loaded } from "../ui/Loaded";
import { formatNumber } from "../ui/numbers";
import { SearchField } from "../ui/SearchField";
import { useUrlState } from "../ui/useUrlState";
import { useHistory, type History } from "./api";
import { SizeChart } from "./SizeChart";

type Event = History["events"][number];

const NAMED_INSTANCES_MAX = 4;
const TIME = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "medium" });

/** Shows a service's size over time, and below it when and why its instances came and went. */
export function HistoryTab({ name }: { name: ServiceName }) {
  const history = useHistory(name);
  const [search, setSearch] = useUrlState("about");
  const needle = search.trim().toLowerCase();
  return (
    <Loaded query={history}>
      {(found) => {
        const events = found.events.filter(
          (event) => needle === "" || !event.complete || idsOf(event, needle).length > 0,
        );
        return (
          <>
            <SizeChart history={found} />
            <div className="muster-bar services-filters">
              <SearchField label="Filter by instance" value={search} onChange={setSearch} />
            </div>
            {events.length === 0 ? (
              <p className="services-empty">No events in the last week.</p>
            ) : (
              <ol className="services-events" aria-label="Events">
                {events.map((event, index) => (
                  <EventRow
                    key={events.length - index}
                    event={event}
                    needle={needle}
                    onSelect={setSearch}
                  />
                ))}
              </ol>
            )}
          </>
        );
      }}
    </Loaded>
  );
}

/** Returns the IDs of an event's instances whose ID or address contains a lower-case text. */
function idsOf(event: Event, needle: string): string[] {
  return Object.entries(event.instances)
    .filter(([id, address]) => `${id} ${address}`.toLowerCase().includes(needle))
    .map(([id]) => id);
}

function EventRow({
  event,
  needle,
  onSelect,
}: {
  event: Event;
  needle: string;
  onSelect: (id: string) => void;
}) {
  const ids = idsOf(event, needle);
  const hasMore = ids.length > NAMED_INSTANCES_MAX || !event.complete;
  const [from, until] = [TIME.format(event.atMillis), TIME.format(event.untilMillis)];
  return (
    <li>
      <time className="muster-subtle" dateTime={new Date(event.atMillis).toISOString()}>
        {from}
      </time>
      <span className="services-event-instances">
        {ids.slice(0, NAMED_INSTANCES_MAX).map((id) => (
          <Button
            key={id}
            variant="link"
            isInline
            title={event.instances[id]}
            onClick={() => onSelect(id)}
          >
            {id}
          </Button>
        ))}
        {hasMore && (
          <span className="muster-subtle">{ids.length === 0 ? "not all named" : "and others"}</span>
        )}
      </span>
      <span>
        {event.summary}
        <span className="muster-subtle">
          {event.actor !== undefined && ` by ${event.actor}`}
          {event.count > 1 && ` · ${formatNumber(event.count)} times`}
          {until !== from && ` until ${until}`}
        </span>
      </span>
    </li>
  );
}
