import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { formatNumber } from "../ui/numbers";
import { SessionLink } from "../ui/SessionLink";
import { ClaimMode, SharedClaimCells, ClaimOwner } from "./ClaimCells";
import { Note, Section } from "./Section";
import type { Claim, ReleaseHandler, Sync, SyncKind } from "./sync";

/** Lists the waiters in queue order. */
export function Waiters({
  sync,
  kind,
  onRelease,
}: {
  sync: Sync;
  kind: SyncKind;
  onRelease: ReleaseHandler;
}) {
  const { waiters, waitersTotal } = sync;
  const election = kind === "elections";
  const count = waitersTotal > 0 ? ` (${formatNumber(waitersTotal)})` : "";
  const owners = new Map(
    [...sync.holders, ...waiters].map(({ session, owner }) => [session, owner]),
  );
  return (
    <Section title={(election ? "Candidates" : "Queue") + count}>
      {waiters.length === 0 ? (
        <Note>{election ? "No other candidates." : "No waiting clients."}</Note>
      ) : (
        <Table aria-label={election ? "Candidates" : "Queue"} variant="compact">
          <Thead>
            <Tr>
              <Th modifier="fitContent" title="Queue position">
                #
              </Th>
              <Th width={25}>Owner</Th>
              <Th width={10}>{election ? "Address" : "Mode"}</Th>
              <Th width={15}>Blocked by</Th>
              <Th>Note</Th>
              <Th width={15}>Since</Th>
              <Th width={15} screenReaderText="Actions" />
            </Tr>
          </Thead>
          <Tbody>
            {waiters.map((claim) => (
              <Tr key={claim.session}>
                <Td dataLabel="#">{claim.position}</Td>
                <Td dataLabel="Owner" modifier="breakWord">
                  <ClaimOwner claim={claim} />
                </Td>
                <Td dataLabel={election ? "Address" : "Mode"}>
                  {election ? (claim.proclamation?.address ?? "–") : <ClaimMode claim={claim} />}
                </Td>
                <Td dataLabel="Blocked by" modifier="breakWord">
                  <WaitsFor claim={claim} owners={owners} />
                </Td>
                <SharedClaimCells claim={claim} action="Remove" onRelease={onRelease} />
              </Tr>
            ))}
          </Tbody>
        </Table>
      )}
      {waiters.length < waitersTotal && (
        <Note>Showing the first {formatNumber(waiters.length)}.</Note>
      )}
    </Section>
  );
}

function WaitsFor({ claim, owners }: { claim: Claim; owners: ReadonlyMap<string, string> }) {
  const { waitsFor = [], together = [] } = claim;
  return (
    <>
      {waitsFor.map((session) => (
        <div key={session}>
          <SessionLink id={session} name={owners.get(session)} />
        </div>
      ))}
      {together.length > 1 && (
        <div className="muster-subtle" title="These locks are acquired atomically">
          requests {together.join(" and ")} together
        </div>
      )}
      {waitsFor.length === 0 && together.length < 2 && <span className="muster-subtle">–</span>}
    </>
  );
}
