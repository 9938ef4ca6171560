import { Nav, NavExpandable, NavItem, NavList, PageContext } from "@patternfly/react-core";
import { use, useState } from "react";
import { Link, matchPath, useLocation } from "react-router";
import { InboxCount } from "./InboxCount";
import { navPath, useNavGroups, type NavEntry } from "./navigation";

/**
 * The main navigation. One group is open at a time, so that it fits a laptop's screen: the current
 * page's group, until the user opens another. In a narrow window it covers the page, so a choice
 * closes it.
 */
export function Menu({ namespace }: { namespace: string }) {
  const { isMobile, onSidebarToggle } = use(PageContext);
  const { pathname } = useLocation();
  const groups = useNavGroups(namespace).filter(([, entries]) => entries.length > 0);
  const isActive = ({ path }: NavEntry) =>
    matchPath({ path, end: path === "/" }, pathname) !== null;
  const current = groups.find(([, entries]) => entries.some(isActive))?.[0] ?? "";
  const [open, setOpen] = useState(current || "Namespace");
  const [openedFor, setOpenedFor] = useState(pathname);
  if (openedFor !== pathname) {
    setOpenedFor(pathname);
    if (current !== "") setOpen(current);
  }

  const item = (entry: NavEntry) => (
    <NavItem key={entry.path} itemId={entry.path} isActive={isActive(entry)}>
      <Link to={navPath(entry, namespace)} aria-current={isActive(entry) ? "page" : undefined}>
        {entry.name}
        {entry.path === "/inbox" && <InboxCount />}
      </Link>
    </NavItem>
  );
  return (
    <Nav className="muster-menu" aria-label="Main" onSelect={() => isMobile && onSidebarToggle()}>
      <NavList>
        {groups.flatMap(([title, entries]) =>
          title === "" ? (
            entries.map(item)
          ) : (
            <NavExpandable
              key={title}
              title={title === "Namespace" ? `Namespace ${namespace}`.trim() : title}
              isExpanded={title === open}
              onExpand={(_, isExpanded) => setOpen(isExpanded ? title : "")}
            >
              {entries.map(item)}
            </NavExpandable>
          ),
        )}
      </NavList>
    </Nav>
  );
}
