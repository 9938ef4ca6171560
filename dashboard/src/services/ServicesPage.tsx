import { Label } from "@patternfly/react-core";
import { useParams } from "react-router";
import { resourceIn } from "../api/permissions";
import { Screen } from "../ui/Screen";
import { UrlTabs } from "../ui/UrlTabs";
import { useHosts, useZones } from "./api";
import { Hosts } from "./Hosts";
import { RegisterInstance } from "./RegisterInstance";
import { ServiceList } from "./ServiceList";
import { Zones } from "./Zones";
import "./services.css";

/** Lists the services of a namespace, and the cluster's zones and hosts in maintenance. */
export function ServicesPage() {
  const { namespace = "" } = useParams();
  const zones = useZones();
  const hosts = useHosts();
  const protectedCount = zones.data?.filter((zone) => zone.protected !== undefined).length ?? 0;
  const maintenanceCount = hosts.data?.length ?? 0;
  return (
    <Screen
      lists={resourceIn(namespace, "services")}
      title="Services"
      actions={<RegisterInstance namespace={namespace} />}
    >
      <UrlTabs
        label="Services, zones and hosts"
        tabs={[
          {
            key: "services",
            title: "Services",
            content: () => <ServiceList key={namespace} namespace={namespace} />,
          },
          {
            key: "zones",
            isHidden: !zones.isEnabled,
            title: (
              <>
                Zones{" "}
                {protectedCount > 0 && (
                  <Label isCompact color="orange">
                    {protectedCount} protected
                  </Label>
                )}
              </>
            ),
            content: () => <Zones zones={zones} />,
          },
          {
            key: "hosts",
            isHidden: !hosts.isEnabled,
            title: (
              <>
                Maintenance{" "}
                {maintenanceCount > 0 && (
                  <Label isCompact color="purple">
                    {maintenanceCount}
                  </Label>
                )}
              </>
            ),
            content: () => <Hosts hosts={hosts} />,
          },
        ]}
      />
    </Screen>
  );
}
