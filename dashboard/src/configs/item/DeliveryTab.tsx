import { Button, Label, ToggleGroup, ToggleGroupItem } from "@patternfly/react-core";
import { Loaded } from "../../ui/Loaded";
import { formatNumber } from "../../ui/numbers";
import { EmptyHelp, inCommand } from "../../ui/EmptyHelp";
import { useUrlState } from "../../ui/useUrlState";
import type { Release } from "./api";
import type { ItemId, ReportPage } from "../../api/items";
import { DeliverySummary } from "./DeliverySummary";
import { revisionLabel, useReports } from "./reports";
import { ReportTable } from "./ReportTable";

/** Shows which revision each client received, and whether it applied it. */
export function DeliveryTab({ id, releases }: { id: ItemId; releases: readonly Release[] }) {
  const [revision, setRevision] = useUrlState("revision");
  const [only, setOnly] = useUrlState("only");
  const reports = useReports(id, { revision, only });
  const choose = (next: number, nextOnly: string) => {
    setRevision(String(next));
    setOnly(nextOnly);
  };
  return (
    <Loaded query={reports}>
      {({ pages }) => {
        const [first] = pages;
        if (first === undefined || first.revisions.length === 0) return <NoDeliveries id={id} />;
        const labelOf = (each: number) => revisionLabel(each, first, releases);
        const found = pages.flatMap((page) => page.reports);
        return (
          <div className="item-stack" aria-busy={reports.isPlaceholderData}>
            <DeliverySummary page={first} labelOf={labelOf} onChoose={choose} />
            <div className="item-bar">
              <StatusFilter page={first} only={only} onChange={setOnly} />
              {revision !== "" && (
                <Label closeBtnAriaLabel="Clear release filter" onClose={() => setRevision("")}>
                  {labelOf(Number(revision))}
                </Label>
              )}
            </div>
            {found.length === 0 ? (
              <EmptyHelp title="No matching clients">Try a different filter.</EmptyHelp>
            ) : (
              <ReportTable reports={found} labelOf={labelOf} />
            )}
            {reports.hasNextPage && (
              <Button
                variant="link"
                isLoading={reports.isFetchingNextPage}
                onClick={() => void reports.fetchNextPage()}
              >
                Show more
              </Button>
            )}
          </div>
        );
      }}
    </Loaded>
  );
}

/** Filters the clients by delivery status. */
function StatusFilter({
  page: { clients, failed, behind },
  only,
  onChange,
}: {
  page: ReportPage;
  only: string;
  onChange: (only: string) => void;
}) {
  const choices = [
    ["", "All", clients],
    ["failed", "Failed", failed],
    ["behind", "Outdated", behind],
  ] as const;
  return (
    <ToggleGroup aria-label="Filter by status" isCompact>
      {choices.map(([key, name, count]) => (
        <ToggleGroupItem
          key={key}
          buttonId={`delivery-${name}`}
          text={`${name} ${formatNumber(count)}`}
          isSelected={key === only}
          onChange={() => onChange(key)}
        />
      ))}
    </ToggleGroup>
  );
}

function NoDeliveries({ id: { namespace, name } }: { id: ItemId }) {
  return (
    <EmptyHelp
      title="No deliveries yet"
      curl={`curl -H 'Muster-Client: cart-1' $api/namespaces/${namespace}/configs/${inCommand(name)}`}
    >
      Named clients appear here after they receive this item. Set the name with{" "}
      <code>clientName(...)</code> in Java, <code>muster.client-name</code> in Quarkus, or this
      header:
    </EmptyHelp>
  );
}
