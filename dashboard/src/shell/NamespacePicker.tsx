import { Divider, MenuToggle, Select, SelectList, SelectOption } from "@patternfly/react-core";
import { useState } from "react";
import { useLocation, useNavigate } from "react-router";
import { useNamespaces } from "../api/namespaces";
import { SearchField } from "../ui/SearchField";
import { NamespaceLabels } from "../ui/NamespaceLabels";

const SHOWN_MAX = 50;

/** Shows the current namespace, and switches to the same page in another one. */
export function NamespacePicker({ namespace }: { namespace: string }) {
  const [open, setOpen] = useState(false);
  const [search, setSearch] = useState("");
  const { pathname } = useLocation();
  const navigate = useNavigate();
  const namespaces = useNamespaces();
  const found = (namespaces.data ?? []).filter(({ name }) =>
    name.toLowerCase().includes(search.toLowerCase()),
  );

  const current = namespaces.data?.find(({ name }) => name === namespace);

  const choose = (name: string) => {
    setOpen(false);
    const screen = /^\/ns\/[^/]+\/([^/]+)/.exec(pathname)?.[1] ?? "configs";
    void navigate(name === "" ? "/namespaces" : `/ns/${encodeURIComponent(name)}/${screen}`);
  };

  return (
    <>
      <Select
        isOpen={open}
        onOpenChange={setOpen}
        selected={namespace}
        onSelect={(_, value) => choose(String(value))}
        toggle={(toggle) => (
          <MenuToggle ref={toggle} isExpanded={open} onClick={() => setOpen(!open)}>
            {namespace === "" ? "Select namespace" : namespace}
          </MenuToggle>
        )}
        isScrollable
      >
        {(namespaces.data?.length ?? 0) > 10 && (
          <SearchField label="Filter namespaces" value={search} onChange={setSearch} />
        )}
        <SelectList>
          {found.slice(0, SHOWN_MAX).map((each) => (
            <SelectOption key={each.name} value={each.name} description={each.description}>
              {each.name} <NamespaceLabels namespace={each} />
            </SelectOption>
          ))}
          <Divider key="divider" component="li" />
          <SelectOption key="all" value="">
            All namespaces
          </SelectOption>
        </SelectList>
      </Select>
      {current && (
        <span className="muster-wide">
          <NamespaceLabels namespace={current} />
        </span>
      )}
    </>
  );
}
