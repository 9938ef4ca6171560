import { Badge, Button, Tab, Tabs, TabTitleText } from "@patternfly/react-core";
import { useMemo, useState } from "react";
import { Link, useHref, useNavigate, useParams } from "react-router";
import { resourceIn, usePermissions } from "../api/permissions";
import { SearchField } from "../ui/SearchField";
import { scrollTabIntoView } from "../ui/scrollTabIntoView";
import { Loaded } from "../ui/Loaded";
import { formatNumber } from "../ui/numbers";
import { Screen } from "../ui/Screen";
import { EmptyHelp } from "../ui/EmptyHelp";
import { useUrlState } from "../ui/useUrlState";
import { VirtualTable, type Column } from "../ui/VirtualTable";
import { useListing } from "./api";
import { columnsOf, type NamedRow } from "./columns";
import { CreatePrimitive, isCreatable } from "./CreatePrimitive";
import { primitiveAddress, ALL_KINDS, isKind, KINDS, type PrimitiveKind } from "./kinds";
import { EXAMPLES } from "./examples";
import "./coordination.css";

/** The ID of the panel that the tabs control. */
const LISTING = "coordination-listing";

/** Lists the coordination primitives of a namespace, with a tab for each kind. */
export function CoordinationPage() {
  const { namespace = "", kind: kindParam } = useParams();
  const { canWithin } = usePermissions();
  const readable = ALL_KINDS.filter((each) => canWithin("read", resourceIn(namespace, each)));
  const kind = isKind(kindParam) ? kindParam : (readable[0] ?? "locks");
  const [creating, setCreating] = useState(false);
  const navigate = useNavigate();
  const { singular: one } = KINDS[kind];
  return (
    <Screen
      lists={resourceIn(namespace, kind)}
      title="Coordination"
      actions={
        isCreatable(kind) &&
        canWithin("lock", resourceIn(namespace, kind)) && (
          <Button onClick={() => setCreating(true)}>New {one}</Button>
        )
      }
    >
      <Tabs
        activeKey={kind}
        onSelect={(_, key) => void navigate(primitiveAddress(namespace, key as PrimitiveKind))}
        aria-label="Coordination primitives"
        className="coordination-tabs"
      >
        {readable.map((each) => (
          <KindTab key={each} eventKey={each} namespace={namespace} isActive={each === kind} />
        ))}
      </Tabs>
      <div id={LISTING} className="coordination-listing">
        <Listing key={`${namespace} ${kind}`} namespace={namespace} kind={kind} />
      </div>
      {creating && isCreatable(kind) && (
        <CreatePrimitive namespace={namespace} kind={kind} onClose={() => setCreating(false)} />
      )}
    </Screen>
  );
}

function KindTab({
  eventKey: kind,
  namespace,
  isActive,
}: {
  eventKey: PrimitiveKind;
  namespace: string;
  isActive: boolean;
}) {
  const listing = useListing(namespace, kind);
  const href = useHref(primitiveAddress(namespace, kind));
  const count = listing.data?.entries.length ?? 0;
  return (
    <Tab
      ref={isActive ? scrollTabIntoView : undefined}
      eventKey={kind}
      tabContentId={LISTING}
      href={href}
      title={
        <TabTitleText>
          {KINDS[kind].name} {count > 0 && <Badge isRead>{formatNumber(count)}</Badge>}
        </TabTitleText>
      }
    />
  );
}

function Listing({ namespace, kind }: { namespace: string; kind: PrimitiveKind }) {
  const listing = useListing(namespace, kind);
  const [search, setSearch] = useUrlState("search");
  const { name } = KINDS[kind];
  const entries = listing.data?.entries;
  const found = useMemo(() => {
    const needle = search.trim().toLowerCase();
    return (entries ?? []).filter((each) => each.name.toLowerCase().includes(needle));
  }, [entries, search]);
  const columns: readonly Column<NamedRow>[] = [
    {
      name: "Name",
      width: "minmax(8rem, 1fr)",
      cell: (each) => <Link to={primitiveAddress(namespace, kind, each.name)}>{each.name}</Link>,
    },
    ...columnsOf(kind),
  ];
  const { description, curl } = EXAMPLES[kind];
  return (
    <Loaded query={listing}>
      {({ entries, complete }) =>
        entries.length === 0 ? (
          <EmptyHelp title={`No ${name.toLowerCase()} in use`} curl={curl}>
            {description}
          </EmptyHelp>
        ) : (
          <>
            <div className="coordination-bar">
              <SearchField
                label={`Filter ${name.toLowerCase()}`}
                value={search}
                onChange={setSearch}
              />
              {!complete && (
                <span className="muster-subtle">
                  Showing the first {formatNumber(entries.length)}.
                </span>
              )}
            </div>
            <VirtualTable label={name} rows={found} columns={columns} keyOf={(each) => each.name} />
          </>
        )
      }
    </Loaded>
  );
}
