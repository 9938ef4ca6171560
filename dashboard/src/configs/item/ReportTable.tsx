import { Label, type LabelProps } from "@patternfly/react-core";
import { ExpandableRowContent, Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { RelativeTime } from "../../ui/time";
import { useUrlState } from "../../ui/useUrlState";
import type { Report } from "../../api/items";
import { processName } from "../../ui/processName";

/** Lists each client's latest delivery report. A row expands to its earlier reports. */
export function ReportTable({
  reports,
  labelOf,
}: {
  reports: readonly Report[];
  labelOf: (revision: number) => string;
}) {
  const [open, setOpen] = useUrlState("open");
  return (
    <Table aria-label="Clients" variant="compact">
      <Thead>
        <Tr>
          <Th screenReaderText="Details" />
          <Th>Client</Th>
          <Th>Release</Th>
          <Th>Result</Th>
          <Th>Reported</Th>
        </Tr>
      </Thead>
      {reports.map((report, index) => {
        const { client, revision, behind, reported, earlier } = report;
        const isOpen = open === client && earlier.length > 0;
        return (
          <Tbody key={client} isExpanded={isOpen}>
            <Tr isContentExpanded={isOpen}>
              <Td
                {...(earlier.length > 0 && {
                  expand: {
                    rowIndex: index,
                    isExpanded: isOpen,
                    onToggle: () => setOpen(isOpen ? "" : client),
                    expandId: "report",
                  },
                })}
              />
              <Td dataLabel="Client" modifier="breakWord">
                {processName(report)}
              </Td>
              <Td dataLabel="Release" modifier="nowrap">
                <span>
                  {labelOf(revision)}{" "}
                  {behind && (
                    <Label isCompact color="orange">
                      outdated
                    </Label>
                  )}
                </span>
              </Td>
              <Td dataLabel="Result" modifier="breakWord">
                <Result report={report} />
              </Td>
              <Td dataLabel="Reported" modifier="nowrap">
                <RelativeTime at={reported} />
              </Td>
            </Tr>
            {isOpen && (
              <Tr isExpanded>
                <Td colSpan={5} noPadding>
                  <ExpandableRowContent>
                    <ol
                      className="item-earlier"
                      aria-label={`Earlier deliveries to ${processName(report)}`}
                    >
                      {earlier.map((each, age) => (
                        <li key={age}>
                          {labelOf(each.revision)} <Result report={each} />{" "}
                          <span className="muster-subtle">
                            <RelativeTime at={each.reported} />
                          </span>
                        </li>
                      ))}
                    </ol>
                  </ExpandableRowContent>
                </Td>
              </Tr>
            )}
          </Tbody>
        );
      })}
    </Table>
  );
}

const COLORS: Readonly<Record<string, LabelProps["color"]>> = {
  applied: "green",
  "needs-restart": "yellow",
  overridden: "yellow",
  failed: "red",
};

/** The result of a delivery, with the failure message if there is one. */
function Result({
  report: { result, failure, buildKeys = [] },
}: {
  report: Pick<Report, "result" | "failure"> & Partial<Pick<Report, "buildKeys">>;
}) {
  return (
    <span>
      <Label isCompact color={COLORS[result] ?? "grey"}>
        {buildKeys.length > 0 ? "needs build" : result.replace("-", " ")}
      </Label>{" "}
      {failure}
    </span>
  );
}
