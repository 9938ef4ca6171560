import { Button } from "@patternfly/react-core";
import { useState } from "react";
import type { ServiceName } from "../api/instances";
import { Loaded } from "../ui/Loaded";
import { formatNumber } from "../ui/numbers";
import { SearchField } from "../ui/SearchField";
import { useUrlState } from "../ui/useUrlState";
import { useHistory } from "./api";
import { idsOf, instanceFilter, type Event } from "./history";
import { SizeChart } from "./SizeChart";

const NAMED_INSTANCES_MAX = 4;
const TIME = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "medium" });

/** Shows a service's size over time, and below it when and why its instances came and went. */
export function HistoryTab({ name }: { name: ServiceName }) {
  const history = useHistory(name);
  const [search, setSearch] = useUrlState("about");
  const isFiltered = search.trim() !== "";
  return (
    <Loaded query={history}>
      {(found) => {
        const filter = instanceFilter(found.events, search);
        const events = found.events.filter(
          (event) => !isFiltered || !event.complete || idsOf(event, filter).length > 0,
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
                    ids={idsOf(event, filter)}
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

function EventRow({
  event,
  ids,
  onSelect,
}: {
  event: Event;
  ids: readonly string[];
  onSelect: (id: string) => void;
}) {
  const [isOpen, setOpen] = useState(false);
  const shown = isOpen ? ids : ids.slice(0, NAMED_INSTANCES_MAX);
  const [from, until] = [TIME.format(event.atMillis), TIME.format(event.untilMillis)];
  return (
    <li>
      <time className="muster-subtle" dateTime={new Date(event.atMillis).toISOString()}>
        {from}
      </time>
      <span className="services-event-instances">
        {shown.map((id) => (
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
        {shown.length < ids.length ? (
          <Button variant="link" isInline onClick={() => setOpen(true)}>
            and {formatNumber(ids.length - shown.length)} more
          </Button>
        ) : (
          !event.complete && <span className="muster-subtle">not all named</span>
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
