import { Button } from "@patternfly/react-core";
import { useMemo, useState } from "react";
import { Link } from "react-router";
import { resourceIn, useCan, usePermissions } from "../../api/permissions";
import { Find } from "../../ui/Find";
import { Loaded } from "../../ui/Loaded";
import { NamespaceLabels } from "../../ui/NamespaceLabels";
import { counted, whole } from "../../ui/numbers";
import { Screen } from "../../ui/Page";
import { RowActions } from "../../ui/RowActions";
import { When } from "../../ui/time";
import { useUrlState } from "../../ui/useUrlState";
import { VirtualTable, type Column } from "../../ui/VirtualTable";
import "../configs.css";
import { useCountedNamespaces, type CountedNamespace } from "./api";
import { DeleteNamespace } from "./DeleteNamespace";
import { FirstSteps } from "./FirstSteps";
import { NamespaceForm } from "./NamespaceForm";

type Doing =
  | { readonly what: "create" }
  | { readonly what: "edit" | "delete"; readonly namespace: CountedNamespace };

/** Lists the namespaces, or shows the first steps if there are none. */
export function NamespacesPage() {
  const [search, setSearch] = useUrlState("search");
  const [steps, setSteps] = useUrlState("first");
  const [doing, setDoing] = useState<Doing>();
  const namespaces = useCountedNamespaces();
  const canCreate = usePermissions().canWithin("admin", "/namespaces");
  const isFirst = canCreate && (namespaces.data?.length === 0 || steps !== "");
  const close = () => setDoing(undefined);
  return (
    <Screen
      title="Namespaces"
      actions={
        canCreate &&
        !isFirst && <Button onClick={() => setDoing({ what: "create" })}>New namespace</Button>
      }
    >
      <Loaded query={namespaces}>
        {(all) =>
          isFirst ? (
            <FirstSteps namespace={steps} onNamespace={setSteps} />
          ) : (
            <>
              <div className="config-filters">
                <Find label="Search namespaces" value={search} onChange={setSearch} />
              </div>
              <Namespaces all={all} search={search} onDo={setDoing} />
            </>
          )
        }
      </Loaded>
      {doing?.what === "create" && <NamespaceForm onClose={close} />}
      {doing?.what === "edit" && <NamespaceForm namespace={doing.namespace} onClose={close} />}
      {doing?.what === "delete" && <DeleteNamespace name={doing.namespace.name} onClose={close} />}
    </Screen>
  );
}

function Actions({
  namespace,
  onDo,
}: {
  namespace: CountedNamespace;
  onDo: (doing: Doing) => void;
}) {
  const isAdmin = useCan("admin", resourceIn(namespace.name));
  return (
    isAdmin && (
      <RowActions
        name={namespace.name}
        onEdit={() => onDo({ what: "edit", namespace })}
        onDelete={() => onDo({ what: "delete", namespace })}
      />
    )
  );
}

function Namespaces({
  all,
  search,
  onDo,
}: {
  all: readonly CountedNamespace[];
  search: string;
  onDo: (doing: Doing) => void;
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
        cell: (namespace) => <Link to={path(namespace, "configs")}>{whole(namespace.items)}</Link>,
      },
      {
        name: "Services",
        width: "6rem",
        wideOnly: true,
        cell: (namespace) => (
          <Link to={path(namespace, "services")}>{whole(namespace.services)}</Link>
        ),
      },
      {
        name: "Retention",
        width: "minmax(7rem, 11rem)",
        wideOnly: true,
        cell: ({ history }) =>
          `${counted(history.releasesMax, "release")}${history.days === null ? "" : `, ${counted(history.days, "day")}`}`,
      },
      {
        name: "Last modified",
        width: "9rem",
        wideOnly: true,
        cell: ({ modified }) => <When at={modified} />,
      },
      {
        name: "Actions",
        width: "8.5rem",
        cell: (namespace) => <Actions namespace={namespace} onDo={onDo} />,
      },
    ];
  }, [onDo]);
  const wanted = search.toLowerCase();
  const found = all.filter(({ name, description }) =>
    `${name} ${description}`.toLowerCase().includes(wanted),
  );
  return (
    <VirtualTable label="Namespaces" rows={found} columns={columns} keyOf={({ name }) => name} />
  );
}
