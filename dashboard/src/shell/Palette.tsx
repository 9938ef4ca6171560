import { Menu, MenuContent, MenuItem, MenuList, Modal, TextInput } from "@patternfly/react-core";
import { useQuery } from "@tanstack/react-query";
import { useEffect, useState } from "react";
import { useNavigate } from "react-router";
import { ApiProblem, getAll } from "../api/http";
import { useNamespaces } from "../api/namespaces";
import { itemAddress, serviceAddress } from "../ui/addresses";
import { navPath, useNavGroups } from "./navigation";

interface Target {
  readonly name: string;
  readonly kind: string;
  readonly path: string;
}

const RESULTS_MAX = 12;
/** Leaves space in the results for configuration items. */
const SERVICES_MAX = 5;

/** Returns a listing's entries, or none if the user may not read them. */
async function entriesIfAllowed<E>(listing: Promise<{ readonly entries: readonly E[] }>) {
  try {
    return (await listing).entries;
  } catch (problem) {
    if (problem instanceof ApiProblem && problem.status === 403) return [];
    throw problem;
  }
}

/** Searches services and configuration items by name. */
function useNameSearch(namespace: string, search: string) {
  return useQuery({
    queryKey: ["palette", namespace, search],
    enabled: namespace !== "" && search.length > 1,
    queryFn: async ({ signal }): Promise<Target[]> => {
      const options = {
        path: { namespace },
        query: { search, limit: RESULTS_MAX },
        max: RESULTS_MAX,
        signal,
      };
      // A page of search results can be empty and still have a next page, hence getAll.
      const [services, items] = await Promise.all([
        entriesIfAllowed(getAll("namespaces/{namespace}/services", "services", options)),
        entriesIfAllowed(getAll("namespaces/{namespace}/configs", "items", options)),
      ]);
      return [
        ...services.slice(0, SERVICES_MAX).map(({ name }) => ({
          name,
          kind: "service",
          path: serviceAddress(namespace, name),
        })),
        ...items.map(({ name }) => ({
          name,
          kind: "config",
          path: itemAddress(namespace, name),
        })),
      ];
    },
  });
}

/** The command palette: searches pages, namespaces, services and configuration items. */
export function Palette({ namespace, onClose }: { namespace: string; onClose: () => void }) {
  const [search, setSearch] = useState("");
  const [selected, setSelected] = useState(0);
  /** Whether Enter was pressed before the text had a result. */
  const [isAwaited, setAwaited] = useState(false);
  const navigate = useNavigate();
  const namespaces = useNamespaces();
  const nameResults = useNameSearch(namespace, search.trim());

  const needle = search.trim().toLowerCase();
  const screens: Target[] = useNavGroups(namespace)
    .flatMap(([, navItems]) => navItems)
    .filter((navItem) => `${navItem.name} ${navItem.keywords}`.toLowerCase().includes(needle))
    .map((navItem) => ({ name: navItem.name, kind: "page", path: navPath(navItem, namespace) }));
  const namespaceResults: Target[] = (namespaces.data ?? [])
    .filter(({ name }) => needle !== "" && name.toLowerCase().includes(needle))
    .map(({ name }) => ({
      name,
      kind: "namespace",
      path: `/ns/${encodeURIComponent(name)}/configs`,
    }));
  const found = [
    ...screens,
    ...namespaceResults,
    ...(needle.length > 1 ? (nameResults.data ?? []) : []),
  ].slice(0, RESULTS_MAX);
  if (needle.length > 1 && !nameResults.isFetching) {
    const path = `/search?q=${encodeURIComponent(search.trim())}`;
    found.push({ name: "Search all namespaces", kind: "keys, values and addresses", path });
  }
  const activeIndex = Math.max(0, Math.min(selected, found.length - 1));

  const go = (target: Target | undefined) => {
    if (target === undefined) return;
    onClose();
    void navigate(target.path);
  };
  useEffect(() => {
    if (isAwaited) go(found[0]);
  });

  return (
    <Modal isOpen variant="small" position="top" aria-label="Go to" onClose={onClose}>
      <div className="muster-palette">
        <TextInput
          autoFocus
          aria-label="Search"
          placeholder="Search pages, namespaces, services and configs"
          role="combobox"
          aria-expanded
          aria-controls="palette-found"
          aria-activedescendant={found.length > 0 ? `palette-${activeIndex}` : undefined}
          value={search}
          onChange={(_, value) => {
            setSearch(value);
            setSelected(0);
            setAwaited(false);
          }}
          onKeyDown={(event) => {
            if (event.key === "ArrowDown") setSelected(Math.min(activeIndex + 1, found.length - 1));
            else if (event.key === "ArrowUp") setSelected(Math.max(activeIndex - 1, 0));
            else if (event.key !== "Enter") return;
            else if (found.length > 0) go(found[activeIndex]);
            else setAwaited(true);
            event.preventDefault();
          }}
        />
        <Menu isPlain role="listbox" onSelect={(_, value) => go(found[Number(value)])}>
          <MenuContent>
            <MenuList id="palette-found" aria-label="Results">
              {found.map((target, index) => (
                <MenuItem
                  key={`${target.kind} ${target.name}`}
                  id={`palette-${index}`}
                  itemId={index}
                  isFocused={index === activeIndex}
                  description={target.kind}
                >
                  {target.name}
                </MenuItem>
              ))}
            </MenuList>
          </MenuContent>
        </Menu>
        {found.length === 0 && (
          <p className="muster-subtle" role="status">
            {nameResults.isFetching ? "Searching…" : "No results."}
          </p>
        )}
      </div>
    </Modal>
  );
}
