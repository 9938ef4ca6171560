import { Alert, Button, Flex, Label } from "@patternfly/react-core";
import { useState } from "react";
import { useNavigate } from "react-router";
import { call, type Schemas } from "../api/http";
import { resourceIn, useCan } from "../api/permissions";
import { ConfirmByName } from "../ui/ConfirmByName";
import { Loaded } from "../ui/Loaded";
import { counted, whole } from "../ui/numbers";
import { SessionLink } from "../ui/SessionLink";
import { duration } from "../ui/time";
import { useForced, useThing } from "./api";
import { Forced } from "./Forced";
import { Holders } from "./Holders";
import { addressOf, KINDS, resourceOf } from "./kinds";
import { Leader } from "./Leader";
import { SyncSettings } from "./SyncSettings";
import { syncOf, type Claim, type Sync, type SyncKind } from "./sync";
import { ForceRelease } from "./ForceRelease";
import { ThingScreen, type PageOf } from "./ThingScreen";
import { Waiters } from "./Waiters";

type Shown = Schemas["Lock"] | Schemas["Election"] | Schemas["Semaphore"];

/** Shows the holders and waiters of a lock, election or semaphore. */
export function SyncPage({ kind, ...of }: PageOf & { kind: SyncKind }) {
  const thing = useThing<Shown>(of.namespace, kind, of.name);
  const forced = useForced(of.namespace, kind, of.name);
  const [taken, setTaken] = useState<Claim>();
  const [setting, setSetting] = useState(false);
  const [deleting, setDeleting] = useState(false);
  const navigate = useNavigate();
  const resource = resourceOf(of.namespace, kind, of.name);
  const address = resourceIn(of.namespace, kind, of.name);
  const canChange = useCan("lock", address);
  const onRelease = useCan("admin", address) ? setTaken : undefined;
  const sync = thing.data && syncOf(thing.data);
  return (
    <ThingScreen
      of={of}
      kind={kind}
      labels={sync && <State sync={sync} kind={kind} />}
      actions={
        canChange && (
          <Flex gap={{ default: "gapSm" }}>
            <Button variant="secondary" isDisabled={!sync} onClick={() => setSetting(true)}>
              Settings
            </Button>
            {sync?.permits !== undefined && sync.holdersTotal + sync.waitersTotal === 0 && (
              <Button variant="secondary" isDanger onClick={() => setDeleting(true)}>
                Delete
              </Button>
            )}
          </Flex>
        )
      }
    >
      <Loaded query={thing}>
        {(data) => {
          const shown = syncOf(data);
          return (
            <>
              <KeptBack sync={shown} />
              {kind === "elections" ? (
                <Leader leader={shown.holders[0]} onRelease={onRelease} />
              ) : (
                <Holders sync={shown} onRelease={onRelease} />
              )}
              <Waiters sync={shown} kind={kind} onRelease={onRelease} />
            </>
          );
        }}
      </Loaded>
      <Forced records={forced.data ?? []} />
      {taken && (
        <ForceRelease
          name={of.name}
          resource={resource}
          kind={kind}
          claim={taken}
          onClose={() => setTaken(undefined)}
        />
      )}
      {setting && sync && (
        <SyncSettings
          name={of.name}
          resource={resource}
          sync={sync}
          onClose={() => setSetting(false)}
        />
      )}
      {deleting && (
        <ConfirmByName
          title={`Delete ${of.name}?`}
          name={of.name}
          action="Delete"
          onConfirm={() => call("DELETE", resource)}
          onDone={() => navigate(addressOf(of.namespace, kind))}
          onClose={() => setDeleting(false)}
        >
          <p>Requests for permits fail until the semaphore is created again.</p>
        </ConfirmByName>
      )}
    </ThingScreen>
  );
}

function State({ sync, kind }: { sync: Sync; kind: SyncKind }) {
  const held = sync.holdersTotal > 0;
  return (
    <Flex gap={{ default: "gapSm" }}>
      {sync.permits !== undefined ? (
        <Label color={sync.free === 0 ? "blue" : "grey"}>
          {whole(sync.free ?? 0)} of {counted(sync.permits, "permit")} free
        </Label>
      ) : kind === "elections" ? (
        <Label color={held ? "blue" : "grey"}>{held ? "has a leader" : "no leader"}</Label>
      ) : (
        <Label color={held ? "blue" : "grey"}>{held ? "held" : "free"}</Label>
      )}
      {kind !== "elections" && sync.waitersTotal > 0 && (
        <Label color="orange">{whole(sync.waitersTotal)} waiting</Label>
      )}
      {sync.lockDelaySeconds > 0 && (
        <Label
          title={`How long the ${KINDS[kind].one} stays unavailable after a holder's session expires`}
        >
          lock delay {duration(sync.lockDelaySeconds * 1000)}
        </Label>
      )}
    </Flex>
  );
}

function KeptBack({ sync }: { sync: Sync }) {
  return sync.keptBack.map(({ session, token, lockDelaySeconds }) => (
    <Alert
      key={token}
      isInline
      component="p"
      variant="warning"
      title={`Lock delay of ${duration(lockDelaySeconds * 1000)} in effect: the holder's session expired`}
    >
      Session <SessionLink id={session} /> held fencing token {whole(token)} and may not have
      noticed the expiry yet.
    </Alert>
  ));
}
