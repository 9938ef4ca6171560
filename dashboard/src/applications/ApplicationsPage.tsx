import { Alert } from "@patternfly/react-core";
import { Link, useParams } from "react-router";
import { encodePath, type Schemas } from "../api/http";
import { useApplications } from "./effective/api";
import { SearchField } from "../ui/SearchField";
import { Loaded } from "../ui/Loaded";
import { Screen } from "../ui/Screen";
import { EmptyHelp } from "../ui/EmptyHelp";
import { useUrlState } from "../ui/useUrlState";
import { VirtualTable, type Column } from "../ui/VirtualTable";
import { StatusLabel } from "./StatusLabel";

const COLUMNS: readonly Column<Schemas["Application"]>[] = [
  { name: "Application", cell: ({ name }) => <Link to={encodePath(name)}>{name}</Link> },
  { name: "Status", width: "8rem", cell: ({ status }) => <StatusLabel status={status} /> },
  { name: "Processes", width: "7rem", wideOnly: true, cell: ({ counts }) => counts.total },
  { name: "Profiles", cell: ({ profiles }) => profiles.join(", ") },
  {
    name: "Items",
    width: "minmax(8rem, 2fr)",
    wideOnly: true,
    cell: ({ items }) => <span title={items.join("\n")}>{items.join(", ")}</span>,
  },
];

/** The applications that have configuration items in a namespace. */
export function ApplicationsPage() {
  const { namespace = "" } = useParams();
  const [search, setSearch] = useUrlState("search");
  const query = useApplications(namespace);
  return (
    <Screen
      title="Applications"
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
      <Loaded query={query}>
        {({ applications }) => {
          const rows = applications.filter(({ name }) =>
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
