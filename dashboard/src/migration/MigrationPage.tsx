import { Alert, Button, Stack, Title } from "@patternfly/react-core";
import { useState } from "react";
import { useParams } from "react-router";
import { resourceIn, useCan } from "../api/permissions";
import { EmptyHelp } from "../ui/EmptyHelp";
import { Loaded } from "../ui/Loaded";
import { formatNumber } from "../ui/numbers";
import { Screen } from "../ui/Screen";
import { SearchField } from "../ui/SearchField";
import { Stat } from "../ui/Stat";
import { useDebounced } from "../ui/useDebounced";
import { useUrlState } from "../ui/useUrlState";
import { useBridges, useMigration, type Bridge, type Migration } from "./api";
import { BridgeForm } from "./BridgeForm";
import { BridgeTable } from "./BridgeTable";
import { Consumers } from "./Consumers";
import { gapsOf } from "./gaps";
import "./migration.css";
import { ServiceTable } from "./ServiceTable";
import { isRegion } from "./summary";

const DEBOUNCE_MILLIS = 300;

/** A namespace's bridges, and how much of each service has moved to Muster. */
export function MigrationPage() {
  const { namespace = "" } = useParams();
  return <NamespaceMigration key={namespace} namespace={namespace} />;
}

function NamespaceMigration({ namespace }: { namespace: string }) {
  const [isCreating, setCreating] = useState(false);
  const [search, setSearch] = useUrlState("find");
  const canEdit = useCan("admin", resourceIn(namespace));
  const bridges = useBridges(namespace);
  const migration = useMigration(namespace, useDebounced(search, DEBOUNCE_MILLIS));
  return (
    <Screen
      title="Migration"
      actions={canEdit && <Button onClick={() => setCreating(true)}>Create bridge</Button>}
    >
      <Stack hasGutter>
        <Loaded query={bridges}>
          {(all) =>
            all.length === 0 ? (
              <NoBridges namespace={namespace} />
            ) : (
              <BridgeTable namespace={namespace} bridges={all} canEdit={canEdit} />
            )
          }
        </Loaded>
        <Loaded query={migration}>
          {(report) =>
            report.totals.services + report.totals.consumers > 0 && (
              <>
                <Title headingLevel="h2">Progress</Title>
                <Gaps report={report} bridges={bridges.data ?? []} />
                <Totals totals={report.totals} />
                <SearchField label="Search services" value={search} onChange={setSearch} />
                <ServiceTable namespace={namespace} report={report} />
                {report.registryConsumersTotal > 0 && (
                  <>
                    <Title headingLevel="h2">Consumers of all services</Title>
                    <Consumers
                      groups={report.registryConsumers}
                      total={report.registryConsumersTotal}
                    />
                  </>
                )}
              </>
            )
          }
        </Loaded>
      </Stack>
      {isCreating && (
        <BridgeForm
          namespace={namespace}
          existing={bridges.data?.map(({ name }) => name) ?? []}
          onClose={() => setCreating(false)}
        />
      )}
    </Screen>
  );
}

function NoBridges({ namespace }: { namespace: string }) {
  return (
    <EmptyHelp
      title="No bridges"
      curl={`curl -X PUT $api/namespaces/${namespace}/bridges/consul -H 'Content-Type: application/json' -d '{"type": "consul", "url": "http://consul.internal:8500"}'`}
    >
      A bridge copies instances between this namespace and a running Eureka, Consul or Nacos, so
      that services can move one at a time. Without one, Muster cannot see the instances that are
      still on the old registry.
    </EmptyHelp>
  );
}

function Gaps({ report, bridges }: { report: Migration; bridges: readonly Bridge[] }) {
  return gapsOf(
    report,
    bridges.filter((bridge) => !isRegion(bridge)),
  ).map((gap) => <Alert key={gap} isInline isPlain component="p" variant="warning" title={gap} />);
}

function Totals({ totals }: { totals: Migration["totals"] }) {
  const noun = (count: number) => (count === 1 ? "instance" : "instances");
  return (
    <div className="muster-stats">
      <Stat
        name="Services moved"
        value={`${formatNumber(totals.servicesMoved)} of ${formatNumber(totals.services)}`}
      />
      <Stat name="On Muster" value={formatNumber(totals.onMuster)} note={noun(totals.onMuster)} />
      <Stat
        name="Old registry only"
        value={formatNumber(totals.onlyRemote)}
        note={noun(totals.onlyRemote)}
      />
      <Stat name="Consumers" value={formatNumber(totals.consumers)} note="read from Muster" />
    </div>
  );
}
