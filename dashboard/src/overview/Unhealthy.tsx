import { Label, Title } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import type { UseQueryResult } from "@tanstack/react-query";
import { Link } from "react-router";
import { serviceAddress } from "../ui/addresses";
import { Loaded } from "../ui/Loaded";
import { formatCount, formatNumber } from "../ui/numbers";
import { RelativeTime } from "../ui/time";
import { isDrained } from "./alerts";
import type { FailingService, FailingServices } from "./api";

/** Lists the unhealthy services of all namespaces. */
export function Unhealthy({ query }: { query: UseQueryResult<FailingServices> }) {
  return (
    <section>
      <Title headingLevel="h2" size="lg">
        Unhealthy services
      </Title>
      <Loaded query={query}>
        {({ services, total, complete }) =>
          services.length === 0 ? (
            <p className="muster-subtle">
              {total === 0
                ? "No services registered yet."
                : `${formatCount(total, "service")}, none unhealthy.`}
            </p>
          ) : (
            <>
              <Services services={services} />
              {!complete && (
                <p className="muster-subtle">Showing the first {formatNumber(services.length)}.</p>
              )}
            </>
          )
        }
      </Loaded>
    </section>
  );
}

function Services({ services }: { services: readonly FailingService[] }) {
  return (
    <Table aria-label="Unhealthy services" variant="compact" gridBreakPoint="">
      <Thead>
        <Tr>
          <Th>Service</Th>
          <Th>Namespace</Th>
          <Th>Serving</Th>
        </Tr>
      </Thead>
      <Tbody>
        {services.map((service) => {
          const namespace = `/ns/${encodeURIComponent(service.namespace)}/services`;
          return (
            <Tr key={`${service.namespace}/${service.name}`}>
              <Td modifier="breakWord">
                <Link to={serviceAddress(service.namespace, service.name)}>{service.name}</Link>{" "}
                <span className="muster-subtle">{service.owner}</span>
              </Td>
              <Td modifier="breakWord">
                <Link to={namespace}>{service.namespace}</Link>
              </Td>
              <Td>
                <Passing service={service} />{" "}
                {service.protected && (
                  <span className="muster-subtle">
                    protection started <RelativeTime at={service.protected.sinceMillis} />
                  </span>
                )}
              </Td>
            </Tr>
          );
        })}
      </Tbody>
    </Table>
  );
}

function Passing({ service }: { service: FailingService }) {
  const { passing, instances, drained = 0 } = service;
  if (isDrained(service))
    return (
      <Label isCompact color="blue">
        {formatNumber(drained)} drained
      </Label>
    );
  return (
    <>
      <Label isCompact color={passing === 0 ? "red" : "orange"}>
        {formatNumber(passing)} of {formatNumber(instances)}
      </Label>{" "}
      {drained > 0 && <span className="muster-subtle">{formatNumber(drained)} drained</span>}
    </>
  );
}
