import { Label, Tab, Tabs, TabTitleText } from "@patternfly/react-core";
import type { ReactNode } from "react";
import { useParams } from "react-router";
import { scrollTabIntoView } from "../../ui/scrollTabIntoView";
import { Loaded } from "../../ui/Loaded";
import { NamespaceStatus } from "../../ui/NamespaceStatus";
import { formatNumber } from "../../ui/numbers";
import { Screen } from "../../ui/Screen";
import { useUrlState } from "../../ui/useUrlState";
import { useRouteName } from "../../ui/useRouteName";
import { hasContent, keyOf, useReleases, type Release } from "./api";
import type { ItemId } from "../../api/items";
import { ContentTab } from "./ContentTab";
import { DeliveryTab } from "./DeliveryTab";
import { DetailsTab } from "./DetailsTab";
import { formatOf } from "../formats";
import { RolloutState } from "../RolloutState";
import { HistoryTab } from "./HistoryTab";
import "./item.css";
import { useListeners } from "./listeners";
import { ListenersTab } from "./ListenersTab";
import { useRollout } from "./rollout";
import { RolloutTab } from "./RolloutTab";
import { ReleaseByline } from "./ReleaseDescription";

/** The page of one configuration item. */
export function ItemPage() {
  const { namespace = "" } = useParams();
  const name = useRouteName("ns/:namespace/configs");
  const id = { namespace, name };
  return <Item key={keyOf(id)} id={id} />;
}

function Item({ id }: { id: ItemId }) {
  const releases = useReleases(id);
  const newest = releases.data?.[0];
  return (
    <Screen
      title={id.name}
      breadcrumbs={breadcrumbsOf(id)}
      labels={
        <span className="item-state">
          <NamespaceStatus name={id.namespace} />
          {newest && <ItemStatus newest={newest} name={id.name} />}
        </span>
      }
    >
      <Loaded query={releases}>{(all) => <ItemTabs id={id} releases={all} />}</Loaded>
    </Screen>
  );
}

/** Returns breadcrumbs for the item list and the item's folder. */
function breadcrumbsOf({ namespace, name }: ItemId): [string, string][] {
  const all = `/ns/${encodeURIComponent(namespace)}/configs`;
  const folder = name.slice(0, Math.max(name.lastIndexOf("/"), 0));
  const breadcrumbs: [string, string][] = [["Configs", all]];
  if (folder !== "") breadcrumbs.push([folder, `${all}?in=${encodeURIComponent(folder)}`]);
  return breadcrumbs;
}

function ItemStatus({ newest, name }: { newest: Release; name: string }) {
  const format = formatOf(newest.contentType, name)?.name ?? newest.contentType;
  return (
    <>
      {hasContent(newest) ? <Label isCompact>{format}</Label> : <Label color="red">deleted</Label>}
      {newest.secret && (
        <Label isCompact color="purple">
          secret
        </Label>
      )}
      <span className="muster-subtle">
        release {formatNumber(newest.release)}, <ReleaseByline release={newest} />
      </span>
    </>
  );
}

function ItemTabs({ id, releases }: { id: ItemId; releases: readonly Release[] }) {
  const [tab, setTab] = useUrlState("tab", "content");
  const listeners = useListeners(id, "count");
  const newest = releases[0];
  const rollout = useRollout(id).data ?? null;

  const tabs: [string, ReactNode, ReactNode][] = [
    ["content", "Content", <ContentTab id={id} releases={releases} />],
  ];
  if (rollout) {
    const title = (
      <>
        Rollout <RolloutState rollout={rollout.rollout} />
      </>
    );
    tabs.push(["rollout", title, <RolloutTab id={id} newest={newest} detail={rollout} />]);
  }
  if (newest) tabs.push(["history", "History", <HistoryTab id={id} releases={releases} />]);
  if (listeners.data) {
    const { total, behind } = listeners.data;
    const title = (
      <>
        Listeners {total > 0 && <Label isCompact>{formatNumber(total)}</Label>}{" "}
        {behind > 0 && (
          <Label isCompact color="orange">
            {formatNumber(behind)} outdated
          </Label>
        )}
      </>
    );
    tabs.push(["listeners", title, <ListenersTab id={id} releases={releases} />]);
  }
  if (newest) tabs.push(["delivery", "Delivery", <DeliveryTab id={id} releases={releases} />]);
  if (hasContent(newest))
    tabs.push(["details", "Details", <DetailsTab id={id} newest={newest} releases={releases} />]);

  const active = tabs.some(([key]) => key === tab) ? tab : "content";
  return (
    <Tabs
      className="item-tabs"
      activeKey={active}
      onSelect={(_, key) => setTab(String(key))}
      aria-label="Item sections"
      mountOnEnter
      unmountOnExit
    >
      {tabs.map(([key, title, content]) => (
        <Tab
          key={key}
          ref={key === active ? scrollTabIntoView : undefined}
          eventKey={key}
          title={<TabTitleText>{title}</TabTitleText>}
        >
          <div className="item-tab">{content}</div>
        </Tab>
      ))}
    </Tabs>
  );
}
