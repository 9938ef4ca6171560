import { Label } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { Link } from "react-router";
import { itemAddress, serviceAddress } from "../ui/addresses";
import { formatNumber } from "../ui/numbers";
import { RelativeTime } from "../ui/time";
import type { ClientWatch } from "./api";

/** The resources that a client watches, with the revision that it has of each. */
export function WatchTable({
  watches,
  rejected,
}: {
  watches: readonly ClientWatch[];
  rejected: readonly string[];
}) {
  return (
    <Table aria-label="Watches" variant="compact" borders={false} gridBreakPoint="">
      <Thead>
        <Tr>
          <Th>Resource</Th>
          <Th>Client revision</Th>
          <Th>Latest revision</Th>
          <Th>Status</Th>
        </Tr>
      </Thead>
      <Tbody>
        {watches.map((each, index) => {
          const { name, to } = targetOf(each);
          // An up-to-date client may have a later revision that changed other resources.
          const clientRevision = each.behind ? each.revision : each.current;
          return (
            <Tr key={index}>
              <Td modifier="breakWord">
                <Link to={to}>{name}</Link>
              </Td>
              <Td>{clientRevision === 0 ? "none" : formatNumber(clientRevision)}</Td>
              <Td>{each.current === 0 ? "not found" : formatNumber(each.current)}</Td>
              <Td>
                {rejected.includes(name) ? (
                  <Label isCompact color="red">
                    rejected
                  </Label>
                ) : !each.behind ? (
                  "delivered"
                ) : (
                  <Label isCompact color="orange">
                    outdated{" "}
                    {each.sinceMillis !== undefined && (
                      <>
                        (changed <RelativeTime at={each.sinceMillis} />)
                      </>
                    )}
                  </Label>
                )}
              </Td>
            </Tr>
          );
        })}
      </Tbody>
    </Table>
  );
}

function targetOf({ namespace, item, prefix, service }: ClientWatch) {
  if (service === "*") {
    return {
      name: `all services in ${namespace}`,
      to: `/ns/${encodeURIComponent(namespace)}/services`,
    };
  }
  if (service !== undefined) {
    return {
      name: `service ${namespace}/${service}`,
      to: serviceAddress(namespace, service),
    };
  }
  return item === undefined
    ? {
        name: `all items in ${namespace}/${prefix ?? ""}`,
        to: `/ns/${encodeURIComponent(namespace)}/configs`,
      }
    : { name: `${namespace}/${item}`, to: itemAddress(namespace, item) };
}
