import { Button } from "@patternfly/react-core";
import { useMemo, useState } from "react";
import { Link } from "react-router";
import { resourceIn, useCan, usePermissions } from "../../api/permissions";
import { SearchField } from "../../ui/SearchField";
import { Loaded } from "../../ui/Loaded";
import { NamespaceLabels } from "../../ui/NamespaceLabels";
import { formatCount, formatNumber } from "../../ui/numbers";
import { Screen } from "../../ui/Screen";
import { RowActions } from "../../ui/RowActions";
import { RelativeTime } from "../../ui/time";
import { useUrlState } from "../../ui/useUrlState";
import { VirtualTable, type Column } from "../../ui/VirtualTable";
import "../configs.css";
import { useCountedNamespaces, type CountedNamespace } from "./api";
import { DeleteNamespace } from "./DeleteNamespace";
import { FirstSteps } from "./FirstSteps";
import { NamespaceForm } from "./NamespaceForm";

type OpenDialog =
  | { readonly kind: "create" }
  | { readonly kind: "edit" | "delete"; readonly namespace: CountedNamespace };

/** Lists the namespaces, or shows the first steps if there are none. */
export function NamespacesPage() {
  const [search, setSearch] = useUrlState("search");
  const [steps, setSteps] = useUrlState("first");
  const [dialog, setDialog] = useState<OpenDialog>();
  const namespaces = useCountedNamespaces();
  const canCreate = usePermissions().canWithin("admin", "/namespaces");
  const showsFirstSteps = canCreate && (namespaces.data?.length === 0 || steps !== "");
  const close = () => setDialog(undefined);
  return (
    <Screen
      lists="/namespaces"
      title="Namespaces"
      actions={
        canCreate &&
        !showsFirstSteps && (
          <Button onClick={() => setDialog({ kind: "create" })}>New namespace</Button>
        )
      }
    >
      <Loaded query={namespaces}>
        {(all) =>
          showsFirstSteps ? (
            <FirstSteps namespace={steps} onNamespace={setSteps} />
          ) : (
            <>
              <div className="config-filters">
                <SearchField label="Search namespaces" value={search} onChange={setSearch} />
              </div>
              <Namespaces all={all} search={search} onAction={setDialog} />
            </>
          )
        }
      </Loaded>
      {dialog?.kind === "create" && <NamespaceForm onClose={close} />}
      {dialog?.kind === "edit" && <NamespaceForm namespace={dialog.namespace} onClose={close} />}
      {dialog?.kind === "delete" && (
        <DeleteNamespace name={dialog.namespace.name} onClose={close} />
      )}
    </Screen>
  );
}

function Actions({
  namespace,
  onAction,
}: {
  namespace: CountedNamespace;
  onAction: (dialog: OpenDialog) => void;
}) {
  const isAdmin = useCan("admin", resourceIn(namespace.name));
  return (
    isAdmin && (
      <RowActions
        name={namespace.name}
        onEdit={() => onAction({ kind: "edit", namespace })}
        onDelete={() => onAction({ kind: "delete", namespace })}
      />
    )
  );
}

function Namespaces({
  all,
  search,
  onAction,
}: {
  all: readonly CountedNamespace[];
  search: string;
  onAction: (dialog: OpenDialog) => void;
}) {
  const columns = useMemo<Column<CountedNamespace>[]>(() => {
    const path = ({ name }: CountedNamespace, screen: string) =>
      `/ns/${encodeURIComponent(name)}/${screen}`;
    return [
      {
        name: "Name",
        width: "minmax(7rem, 1fr)",
        cell: (namespace) => (
          <Link to={path(namespace, "configs")} title={namespace.name}>
            {namespace.name}
          </Link>
        ),
      },
      {
        name: "Description",
        width: "minmax(12rem, 3fr)",
        wideOnly: true,
        cell: (namespace) => (
          <>
            <NamespaceLabels namespace={namespace} />{" "}
            <span title={namespace.description}>{namespace.description}</span>
          </>
        ),
      },
      {
        name: "Items",
        width: "6rem",
        cell: (namespace) => (
          <Link to={path(namespace, "configs")}>{formatNumber(namespace.items)}</Link>
        ),
      },
      {
        name: "Services",
        width: "6rem",
        wideOnly: true,
        cell: (namespace) => (
          <Link to={path(namespace, "services")}>{formatNumber(namespace.services)}</Link>
        ),
      },
      {
        name: "Retention",
        width: "minmax(7rem, 11rem)",
        wideOnly: true,
        cell: ({ history }) =>
          `${formatCount(history.releasesMax, "release")}${history.days === null ? "" : `, ${formatCount(history.days, "day")}`}`,
      },
      {
        name: "Last modified",
        width: "9rem",
        wideOnly: true,
        cell: ({ modified }) => <RelativeTime at={modified} />,
      },
      {
        name: "Actions",
        width: "8.5rem",
        cell: (namespace) => <Actions namespace={namespace} onAction={onAction} />,
      },
    ];
  }, [onAction]);
  const needle = search.toLowerCase();
  const found = all.filter(({ name, description }) =>
    `${name} ${description}`.toLowerCase().includes(needle),
  );
  return (
    <VirtualTable label="Namespaces" rows={found} columns={columns} keyOf={({ name }) => name} />
  );
}
