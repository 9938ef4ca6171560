import { Button, Stack } from "@patternfly/react-core";
import { useState } from "react";
import { useParams } from "react-router";
import { resourceIn, useCan } from "../api/permissions";
import { EmptyHelp } from "../ui/EmptyHelp";
import { Loaded } from "../ui/Loaded";
import { Screen } from "../ui/Screen";
import { useBridges } from "./api";
import { BridgeForm } from "./BridgeForm";
import { BridgeTable } from "./BridgeTable";
import { Failover, Superseded } from "./Failover";
import "./migration.css";
import { isRegion } from "./summary";

/** A namespace's bridges to Muster clusters in other regions, and their lag. */
export function RegionsPage() {
  const { namespace = "" } = useParams();
  return <NamespaceRegions key={namespace} namespace={namespace} />;
}

function NamespaceRegions({ namespace }: { namespace: string }) {
  const [isCreating, setCreating] = useState(false);
  const canEdit = useCan("admin", resourceIn(namespace));
  const bridges = useBridges(namespace);
  return (
    <Screen
      title="Regions"
      actions={canEdit && <Button onClick={() => setCreating(true)}>Connect region</Button>}
    >
      <Superseded namespace={namespace} />
      <Loaded query={bridges}>
        {(all) =>
          all.some(isRegion) ? (
            <Stack hasGutter>
              <BridgeTable namespace={namespace} bridges={all.filter(isRegion)} canEdit={canEdit} />
              {all.filter(isRegion).map((bridge) => (
                <Failover key={bridge.name} namespace={namespace} bridge={bridge} />
              ))}
              <p className="muster-subtle">
                The lag is what a failover would lose: configuration changes that the other region
                acknowledged within that time may be missing here.
              </p>
            </Stack>
          ) : (
            <NoRegions namespace={namespace} />
          )
        }
      </Loaded>
      {isCreating && (
        <BridgeForm
          namespace={namespace}
          type="muster"
          existing={bridges.data?.map(({ name }) => name) ?? []}
          onClose={() => setCreating(false)}
        />
      )}
    </Screen>
  );
}

function NoRegions({ namespace }: { namespace: string }) {
  return (
    <EmptyHelp
      title="No bridges to other regions"
      curl={`curl -X PUT $api/namespaces/${namespace}/bridges/eu -H 'Content-Type: application/json' -d '{"type": "muster", "url": "https://muster.eu.internal:8443", "config": {}}'`}
    >
      A bridge to another Muster cluster copies instances both ways, so that consumers can fail
      over, and can follow its configuration. It is listed in the region that it was created in.
    </EmptyHelp>
  );
}
