import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { formatNumber } from "../ui/numbers";
import { ClaimMode, SharedClaimCells, ClaimOwner } from "./ClaimCells";
import { Note, Section } from "./Section";
import type { ReleaseHandler, Sync } from "./sync";

export function Holders({ sync, onRelease }: { sync: Sync; onRelease: ReleaseHandler }) {
  const { holders, holdersTotal } = sync;
  return (
    <Section title={holdersTotal > 1 ? `Holders (${formatNumber(holdersTotal)})` : "Holder"}>
      {holders.length === 0 ? (
        <Note>No holders.</Note>
      ) : (
        <Table aria-label="Holders" variant="compact">
          <Thead>
            <Tr>
              <Th width={25}>Owner</Th>
              <Th width={10}>Mode</Th>
              <Th width={15} title="Writes with this token succeed only while the claim is held">
                Fencing token
              </Th>
              <Th>Note</Th>
              <Th width={15}>Since</Th>
              <Th width={15} screenReaderText="Actions" />
            </Tr>
          </Thead>
          <Tbody>
            {holders.map((claim) => (
              <Tr key={claim.session}>
                <Td dataLabel="Owner" modifier="breakWord">
                  <ClaimOwner claim={claim} />
                </Td>
                <Td dataLabel="Mode">
                  <ClaimMode claim={claim} />
                </Td>
                <Td dataLabel="Fencing token">{claim.token}</Td>
                <SharedClaimCells claim={claim} action="Force release" onRelease={onRelease} />
              </Tr>
            ))}
          </Tbody>
        </Table>
      )}
      {holders.length < holdersTotal && (
        <Note>Showing the first {formatNumber(holders.length)}.</Note>
      )}
    </Section>
  );
}
