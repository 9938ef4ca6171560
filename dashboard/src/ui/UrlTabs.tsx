import { Tab, Tabs, TabTitleText } from "@patternfly/react-core";
import type { ReactNode } from "react";
import { scrollTabIntoView } from "./scrollTabIntoView";
import { useUrlState } from "./useUrlState";

export interface TabSpec {
  readonly key: string;
  readonly title: ReactNode;
  readonly isHidden?: boolean;
  readonly content: () => ReactNode;
}

/** Tabs whose selection is stored in the URL. The first visible tab is the default. */
export function UrlTabs({ label, tabs }: { label: string; tabs: readonly TabSpec[] }) {
  const shown = tabs.filter(({ isHidden }) => !isHidden);
  const first = shown[0]?.key ?? "";
  const [selected, select] = useUrlState("tab", first);
  const active = shown.some(({ key }) => key === selected) ? selected : first;
  return (
    <Tabs
      aria-label={label}
      className="muster-tabs"
      activeKey={active}
      onSelect={(_, key) => select(String(key))}
      mountOnEnter
      unmountOnExit
    >
      {shown.map(({ key, title, content }) => (
        <Tab
          key={key}
          ref={key === active ? scrollTabIntoView : undefined}
          eventKey={key}
          title={<TabTitleText>{title}</TabTitleText>}
        >
          {key === active && content()}
        </Tab>
      ))}
    </Tabs>
  );
}
