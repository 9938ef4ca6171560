import { Badge, Button, Tab, Tabs, TabTitleText } from "@patternfly/react-core";
import { useMemo, useState } from "react";
import { Link, useHref, useParams } from "react-router";
import { resourceIn, usePermissions } from "../api/permissions";
import { Find } from "../ui/Find";
import { inSight } from "../ui/inSight";
import { Loaded } from "../ui/Loaded";
import { whole } from "../ui/numbers";
import { Screen } from "../ui/Page";
import { Teach } from "../ui/Teach";
import { useUrlState } from "../ui/useUrlState";
import { VirtualTable, type Column } from "../ui/VirtualTable";
import { useListing } from "./api";
import { columnsOf, type Named } from "./columns";
import { CreateThing, isCreatable } from "./CreateThing";
import { addressOf, ALL_KINDS, isKind, KINDS, namespaceResource, type Kind } from "./kinds";
import { TEACHING } from "./teaching";
import "./coordination.css";

/** The ID of the panel that the tabs control. */
const LISTING = "coordination-listing";

/** Lists the coordination primitives of a namespace, with a tab for each kind. */
export function CoordinationPage() {
  const { namespace = "", kind: named } = useParams();
  const { can, canWithin } = usePermissions();
  const readable = ALL_KINDS.filter((each) => can("read", resourceIn(namespace, each)));
  const kind = isKind(named) ? named : (readable[0] ?? "locks");
  const [creating, setCreating] = useState(false);
  const { one } = KINDS[kind];
  return (
    <Screen
      title="Coordination"
      actions={
        isCreatable(kind) &&
        canWithin("lock", resourceIn(namespace, kind)) && (
          <Button onClick={() => setCreating(true)}>New {one}</Button>
        )
      }
    >
      <Tabs
        component="nav"
        activeKey={kind}
        aria-label="Coordination primitives"
        className="coordination-tabs"
      >
        {readable.map((each) => (
          <KindTab key={each} eventKey={each} namespace={namespace} isChosen={each === kind} />
        ))}
      </Tabs>
      <div id={LISTING} className="coordination-listing">
        <Listing key={`${namespace} ${kind}`} namespace={namespace} kind={kind} />
      </div>
      {creating && isCreatable(kind) && (
        <CreateThing namespace={namespace} kind={kind} onClose={() => setCreating(false)} />
      )}
    </Screen>
  );
}

function KindTab({
  eventKey: kind,
  namespace,
  isChosen,
}: {
  eventKey: Kind;
  namespace: string;
  isChosen: boolean;
}) {
  const listing = useListing(namespace, kind);
  const href = useHref(addressOf(namespace, kind));
  const count = listing.data?.entries.length ?? 0;
  return (
    <Tab
      ref={isChosen ? inSight : undefined}
      eventKey={kind}
      tabContentId={LISTING}
      href={href}
      title={
        <TabTitleText>
          {KINDS[kind].name} {count > 0 && <Badge isRead>{whole(count)}</Badge>}
        </TabTitleText>
      }
    />
  );
}

function Listing({ namespace, kind }: { namespace: string; kind: Kind }) {
  const listing = useListing(namespace, kind);
  const [words, setWords] = useUrlState("search");
  const { name } = KINDS[kind];
  const entries = listing.data?.entries;
  const found = useMemo(() => {
    const wanted = words.trim().toLowerCase();
    return (entries ?? []).filter((each) => each.name.toLowerCase().includes(wanted));
  }, [entries, words]);
  const columns: readonly Column<Named>[] = [
    {
      name: "Name",
      width: "minmax(8rem, 1fr)",
      cell: (each) => <Link to={addressOf(namespace, kind, each.name)}>{each.name}</Link>,
    },
    ...columnsOf(kind),
  ];
  const { what, curl } = TEACHING[kind];
  return (
    <Loaded query={listing}>
      {({ entries, complete }) =>
        entries.length === 0 ? (
          <Teach
            title={`No ${name.toLowerCase()} in use`}
            curl={curl.replaceAll("$ns", `$api/${namespaceResource(namespace)}`)}
          >
            {what}
          </Teach>
        ) : (
          <>
            <div className="coordination-bar">
              <Find label={`Filter ${name.toLowerCase()}`} value={words} onChange={setWords} />
              {!complete && (
                <span className="muster-subtle">Showing the first {whole(entries.length)}.</span>
              )}
            </div>
            <VirtualTable label={name} rows={found} columns={columns} keyOf={(each) => each.name} />
          </>
        )
      }
    </Loaded>
  );
}
