import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { whole } from "../ui/numbers";
import { How, LastCells, Who } from "./ClaimCells";
import { Nothing, Section } from "./Section";
import type { ReleaseHandler, Sync } from "./sync";

export function Holders({ sync, onRelease }: { sync: Sync; onRelease: ReleaseHandler }) {
  const { holders, holdersTotal } = sync;
  return (
    <Section title={holdersTotal > 1 ? `Holders (${whole(holdersTotal)})` : "Holder"}>
      {holders.length === 0 ? (
        <Nothing>No holders.</Nothing>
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
                  <Who claim={claim} />
                </Td>
                <Td dataLabel="Mode">
                  <How claim={claim} />
                </Td>
                <Td dataLabel="Fencing token">{claim.token}</Td>
                <LastCells claim={claim} action="Force release" onRelease={onRelease} />
              </Tr>
            ))}
          </Tbody>
        </Table>
      )}
      {holders.length < holdersTotal && (
        <Nothing>Showing the first {whole(holders.length)}.</Nothing>
      )}
    </Section>
  );
}
