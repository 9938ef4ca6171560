import { Alert } from "@patternfly/react-core";
import { useMemo } from "react";
import { Loaded } from "../ui/Loaded";
import { formatNumber } from "../ui/numbers";
import { EmptyHelp, inCommand } from "../ui/EmptyHelp";
import { useUrlState } from "../ui/useUrlState";
import { VirtualTable } from "../ui/VirtualTable";
import { useInstances, type Instance, type ServiceName } from "../api/instances";
import { columnsOf } from "./columns";
import { Filters } from "./Filters";
import { InstancePanel } from "./InstancePanel";
import { matchesFilter, sortById } from "./traffic";

const NONE: readonly Instance[] = [];

/** Lists a service's instances, with the selected one in a side panel. */
export function Instances({ name }: { name: ServiceName }) {
  const [selected, select] = useUrlState("instance");
  return (
    <div className={selected === "" ? "services-split" : "services-split services-with-panel"}>
      <div className="services-list">
        <List name={name} selected={selected} />
      </div>
      {selected !== "" && (
        <InstancePanel key={selected} name={name} id={selected} onClose={() => select("")} />
      )}
    </div>
  );
}

function List({ name, selected }: { name: ServiceName; selected: string }) {
  const [where] = useUrlState("where");
  const [search] = useUrlState("search");
  const [status] = useUrlState("health");
  const [zone] = useUrlState("zone");
  const [tag] = useUrlState("tag");
  const query = useInstances(name, where, "all");
  const found = query.data?.instances ?? NONE;
  const all = useMemo(() => sortById(found), [found]);
  const shown = useMemo(
    () => all.filter((each) => matchesFilter(each, { search, status, zone, tag })),
    [all, search, status, zone, tag],
  );
  const columns = useMemo(() => columnsOf(name, selected), [name, selected]);
  if (query.isSuccess && all.length === 0 && where === "") {
    return <NoInstance name={name} />;
  }
  return (
    <>
      <Filters instances={all} shown={shown.length} />
      <Loaded query={query}>
        {({ complete }) => (
          <>
            {!complete && (
              <Alert
                component="p"
                isInline
                isPlain
                variant="info"
                title={`Showing the first ${formatNumber(all.length)} instances. Use a selector to narrow the list.`}
              />
            )}
            {shown.length > 0 ? (
              <VirtualTable
                label="Instances"
                rows={shown}
                columns={columns}
                keyOf={(instance) => instance.id}
              />
            ) : (
              <p className="services-empty">No matching instances.</p>
            )}
          </>
        )}
      </Loaded>
    </>
  );
}

function NoInstance({ name: { namespace, service } }: { name: ServiceName }) {
  const name = inCommand(service);
  const at = `$api/namespaces/${namespace}/services/${name}/instances/${name}-1`;
  return (
    <EmptyHelp
      title="No instances"
      curl={`curl -X PUT ${at} -H 'Content-Type: application/json' -d '{"address": "10.0.0.1", "port": 8080}'`}
    >
      Register an instance with this request, and repeat it every few seconds to renew the lease.
    </EmptyHelp>
  );
}
