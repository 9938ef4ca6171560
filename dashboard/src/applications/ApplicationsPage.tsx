import { Alert } from "@patternfly/react-core";
import { useQuery } from "@tanstack/react-query";
import { Link, useParams } from "react-router";
import { encodePath } from "../api/http";
import { applicationsQuery } from "../api/applications";
import { resourceIn } from "../api/permissions";
import { SearchField } from "../ui/SearchField";
import { Loaded } from "../ui/Loaded";
import { Screen } from "../ui/Screen";
import { EmptyHelp } from "../ui/EmptyHelp";
import { useUrlState } from "../ui/useUrlState";
import { VirtualTable, type Column } from "../ui/VirtualTable";
import { ConfigStatus } from "../ui/ConfigStatus";
import { ApplicationHealth, useWorstFirst, type RatedApplication } from "../ui/ApplicationHealth";
import { KeyPanel } from "./values/KeyPanel";

const COLUMNS: readonly Column<RatedApplication>[] = [
  {
    name: "Application",
    width: "minmax(6rem, 1fr)",
    cell: ({ name }) => <Link to={encodePath(name)}>{name}</Link>,
  },
  { name: "Health", width: "min(9.5rem, 22vw)", cell: (each) => <ApplicationHealth {...each} /> },
  {
    name: "Config",
    width: "min(8rem, 29vw)",
    cell: ({ status }) => <ConfigStatus status={status} />,
  },
  { name: "Processes", width: "7rem", wideOnly: true, cell: ({ counts }) => counts.total },
  { name: "Profiles", wideOnly: true, cell: ({ profiles }) => profiles.join(", ") },
  {
    name: "Items",
    width: "minmax(8rem, 2fr)",
    wideOnly: true,
    cell: ({ items }) => <span title={items.join("\n")}>{items.join(", ")}</span>,
  },
];

/** The applications that have configuration items in a namespace, the worst first. */
export function ApplicationsPage() {
  const { namespace = "" } = useParams();
  const [search, setSearch] = useUrlState("search");
  const [key, setKey] = useUrlState("key");
  const query = useQuery(applicationsQuery(namespace));
  const worstFirst = useWorstFirst(namespace);
  return (
    <Screen
      title="Applications"
      lists={resourceIn(namespace, "configs")}
      actions={<SearchField label="Filter applications" value={search} onChange={setSearch} />}
    >
      {query.data?.truncated && (
        <Alert
          isInline
          component="p"
          variant="warning"
          title="The namespace is too large to list all applications and profiles."
        />
      )}
      {key !== "" && (
        <KeyPanel namespace={namespace} name={key} columns={[]} onClose={() => setKey("")} />
      )}
      <Loaded query={query}>
        {({ applications }) => {
          const rows = worstFirst(applications).filter(({ name }) =>
            name.toLowerCase().includes(search.toLowerCase()),
          );
          return rows.length === 0 ? (
            <EmptyHelp
              title={search ? "No matching applications" : "No applications"}
              curl={`curl -X PUT $api/namespaces/${namespace}/configs/checkout/application.yaml --data-binary 'timeout: 5'`}
            >
              An application appears here once it has an item such as checkout/application.yaml or
              checkout-prod.yaml.
            </EmptyHelp>
          ) : (
            <VirtualTable
              label="Applications"
              rows={rows}
              columns={COLUMNS}
              keyOf={({ name }) => name}
            />
          );
        }}
      </Loaded>
    </Screen>
  );
}
