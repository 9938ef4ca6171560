import { Alert, Button, Flex, Label } from "@patternfly/react-core";
import { useState } from "react";
import { useNavigate } from "react-router";
import { call, get } from "../api/http";
import { resourceIn, useCan } from "../api/permissions";
import { ConfirmByName } from "../ui/ConfirmByName";
import { Loaded } from "../ui/Loaded";
import { formatCount, formatNumber } from "../ui/numbers";
import { SessionLink } from "../ui/SessionLink";
import { formatDuration } from "../ui/time";
import { SYNC_ROUTES, syncPath, useForcedReleases, usePrimitive } from "./api";
import { ForcedReleases } from "./ForcedReleases";
import { Holders } from "./Holders";
import { KINDS, primitiveAddress, type PrimitiveId } from "./kinds";
import { Leader } from "./Leader";
import { SyncSettings } from "./SyncSettings";
import { syncOf, type Claim, type Sync, type SyncKind } from "./sync";
import { ForceRelease } from "./ForceRelease";
import { PrimitiveScreen } from "./PrimitiveScreen";
import { Waiters } from "./Waiters";

/** Shows the holders and waiters of a lock, election or semaphore. */
export function SyncPage({ kind, ...primitive }: PrimitiveId & { kind: SyncKind }) {
  const route = SYNC_ROUTES[kind];
  const path = syncPath(primitive);
  const query = usePrimitive(primitive, kind, (signal) => get(route, { path, signal }));
  const forced = useForcedReleases(primitive.namespace, kind, primitive.name);
  const [releasing, setReleasing] = useState<Claim>();
  const [isEditing, setEditing] = useState(false);
  const [deleting, setDeleting] = useState(false);
  const navigate = useNavigate();
  const address = resourceIn(primitive.namespace, kind, primitive.name);
  const canChange = useCan("lock", address);
  const onRelease = useCan("admin", address) ? setReleasing : undefined;
  const sync = query.data && syncOf(query.data);
  return (
    <PrimitiveScreen
      primitive={primitive}
      kind={kind}
      labels={sync && <State sync={sync} kind={kind} />}
      actions={
        canChange && (
          <Flex gap={{ default: "gapSm" }}>
            <Button variant="secondary" isDisabled={!sync} onClick={() => setEditing(true)}>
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
      <Loaded query={query}>
        {(data) => {
          const loaded = syncOf(data);
          return (
            <>
              <LockDelays sync={loaded} />
              {kind === "elections" ? (
                <Leader leader={loaded.holders[0]} onRelease={onRelease} />
              ) : (
                <Holders sync={loaded} onRelease={onRelease} />
              )}
              <Waiters sync={loaded} kind={kind} onRelease={onRelease} />
            </>
          );
        }}
      </Loaded>
      <ForcedReleases records={forced.data ?? []} />
      {releasing && (
        <ForceRelease
          primitive={primitive}
          kind={kind}
          claim={releasing}
          onClose={() => setReleasing(undefined)}
        />
      )}
      {isEditing && sync && (
        <SyncSettings
          primitive={primitive}
          kind={kind}
          sync={sync}
          onClose={() => setEditing(false)}
        />
      )}
      {deleting && (
        <ConfirmByName
          title={`Delete ${primitive.name}?`}
          name={primitive.name}
          action="Delete"
          onConfirm={() => call("DELETE", route, { path })}
          onDone={() => navigate(primitiveAddress(primitive.namespace, kind))}
          onClose={() => setDeleting(false)}
        >
          <p>Requests for permits fail until the semaphore is created again.</p>
        </ConfirmByName>
      )}
    </PrimitiveScreen>
  );
}

function State({ sync, kind }: { sync: Sync; kind: SyncKind }) {
  const held = sync.holdersTotal > 0;
  return (
    <Flex gap={{ default: "gapSm" }}>
      {sync.permits !== undefined ? (
        <Label color={sync.free === 0 ? "blue" : "grey"}>
          {formatNumber(sync.free ?? 0)} of {formatCount(sync.permits, "permit")} free
        </Label>
      ) : kind === "elections" ? (
        <Label color={held ? "blue" : "grey"}>{held ? "has a leader" : "no leader"}</Label>
      ) : (
        <Label color={held ? "blue" : "grey"}>{held ? "held" : "free"}</Label>
      )}
      {kind !== "elections" && sync.waitersTotal > 0 && (
        <Label color="orange">{formatNumber(sync.waitersTotal)} waiting</Label>
      )}
      {sync.lockDelaySeconds > 0 && (
        <Label
          title={`How long the ${KINDS[kind].singular} stays unavailable after a holder's session expires`}
        >
          lock delay {formatDuration(sync.lockDelaySeconds * 1000)}
        </Label>
      )}
    </Flex>
  );
}

function LockDelays({ sync }: { sync: Sync }) {
  return sync.keptBack.map(({ session, token, lockDelaySeconds }) => (
    <Alert
      key={token}
      isInline
      component="p"
      variant="warning"
      title={`Lock delay of ${formatDuration(lockDelaySeconds * 1000)} in effect: the holder's session expired`}
    >
      Session <SessionLink id={session} /> held fencing token {formatNumber(token)} and may not have
      noticed the expiry yet.
    </Alert>
  ));
}
