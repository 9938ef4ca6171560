import { Alert } from "@patternfly/react-core";
import { useMemo } from "react";
import { Loaded } from "../ui/Loaded";
import { whole } from "../ui/numbers";
import { Teach } from "../ui/Teach";
import { useUrlState } from "../ui/useUrlState";
import { VirtualTable } from "../ui/VirtualTable";
import { useInstances, type Instance, type ServiceName } from "./api";
import { columnsOf } from "./columns";
import { Filters } from "./Filters";
import { InstancePanel } from "./InstancePanel";
import { fits, inOrder } from "./traffic";

const NONE: readonly Instance[] = [];

/** Lists a service's instances, with the selected one in a side panel. */
export function Instances({ name }: { name: ServiceName }) {
  const [chosen, choose] = useUrlState("instance");
  return (
    <div className={chosen === "" ? "services-split" : "services-split services-chosen"}>
      <div className="services-list">
        <List name={name} chosen={chosen} />
      </div>
      {chosen !== "" && (
        <InstancePanel key={chosen} name={name} id={chosen} onClose={() => choose("")} />
      )}
    </div>
  );
}

function List({ name, chosen }: { name: ServiceName; chosen: string }) {
  const [where] = useUrlState("where");
  const [words] = useUrlState("search");
  const [standing] = useUrlState("health");
  const [zone] = useUrlState("zone");
  const [tag] = useUrlState("tag");
  const query = useInstances(name, where);
  const found = query.data?.instances ?? NONE;
  const all = useMemo(() => inOrder(found), [found]);
  const shown = useMemo(
    () => all.filter((each) => fits(each, { words, standing, zone, tag })),
    [all, words, standing, zone, tag],
  );
  const columns = useMemo(() => columnsOf(chosen), [chosen]);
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
                title={`Showing the first ${whole(all.length)} instances. Use a selector to narrow the list.`}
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
              <p className="services-nothing">No matching instances.</p>
            )}
          </>
        )}
      </Loaded>
    </>
  );
}

function NoInstance({ name: { namespace, service } }: { name: ServiceName }) {
  const name = encodeURIComponent(service);
  const at = `$api/namespaces/${namespace}/services/${name}/instances/${name}-1`;
  return (
    <Teach
      title="No instances"
      curl={`curl -X PUT ${at} -H 'Content-Type: application/json' -d '{"address": "10.0.0.1", "port": 8080}'`}
    >
      Register an instance with this request, and repeat it every few seconds to renew the lease.
    </Teach>
  );
}
