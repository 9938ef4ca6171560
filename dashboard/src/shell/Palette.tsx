import { Menu, MenuContent, MenuItem, MenuList, Modal, TextInput } from "@patternfly/react-core";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { useNavigate } from "react-router";
import { ApiProblem, getAll, type Schemas } from "../api/http";
import { useNamespaces } from "../api/namespaces";
import { itemAddress, serviceAddress } from "../ui/addresses";
import { pathIn, usePlaces } from "./places";

interface Target {
  readonly name: string;
  readonly kind: string;
  readonly path: string;
}

const FOUND_MAX = 12;
/** Leaves space in the results for configuration items. */
const SERVICES_MAX = 5;

/** Returns a listing's entries, or none if the user may not read them. */
async function visible<E>(listing: Promise<{ readonly entries: readonly E[] }>) {
  try {
    return (await listing).entries;
  } catch (problem) {
    if (problem instanceof ApiProblem && problem.status === 403) return [];
    throw problem;
  }
}

/** Searches services and configuration items by name. */
function useNamed(namespace: string, words: string) {
  return useQuery({
    queryKey: ["palette", namespace, words],
    enabled: namespace !== "" && words.length > 1,
    placeholderData: keepPreviousData,
    queryFn: async ({ signal }): Promise<Target[]> => {
      const at = `namespaces/${encodeURIComponent(namespace)}`;
      const options = { query: { search: words, limit: FOUND_MAX }, max: FOUND_MAX, signal };
      // A page of search results can be empty and still have a next page, hence getAll.
      const [services, items] = await Promise.all([
        visible(getAll<Schemas["ServiceSummary"]>(`${at}/services`, "services", options)),
        visible(getAll<Schemas["Item"]>(`${at}/configs`, "items", options)),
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
  const [words, setWords] = useState("");
  const [chosen, setChosen] = useState(0);
  const navigate = useNavigate();
  const namespaces = useNamespaces();
  const named = useNamed(namespace, words.trim());

  const wanted = words.trim().toLowerCase();
  const screens: Target[] = usePlaces(namespace)
    .flatMap(([, places]) => places)
    .filter((place) => `${place.name} ${place.words}`.toLowerCase().includes(wanted))
    .map((place) => ({ name: place.name, kind: "page", path: pathIn(place, namespace) }));
  const others: Target[] = (namespaces.data ?? [])
    .filter(({ name }) => wanted !== "" && name.toLowerCase().includes(wanted))
    .map(({ name }) => ({
      name,
      kind: "namespace",
      path: `/ns/${encodeURIComponent(name)}/configs`,
    }));
  const found = [...screens, ...others, ...(wanted.length > 1 ? (named.data ?? []) : [])].slice(
    0,
    FOUND_MAX,
  );
  const at = Math.min(chosen, found.length - 1);

  const go = (target: Target | undefined) => {
    if (target === undefined) return;
    onClose();
    void navigate(target.path);
  };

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
          aria-activedescendant={found.length > 0 ? `palette-${at}` : undefined}
          value={words}
          onChange={(_, value) => {
            setWords(value);
            setChosen(0);
          }}
          onKeyDown={(event) => {
            if (event.key === "ArrowDown") setChosen(Math.min(at + 1, found.length - 1));
            else if (event.key === "ArrowUp") setChosen(Math.max(at - 1, 0));
            else if (event.key === "Enter") go(found[at]);
            else return;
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
                  isFocused={index === at}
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
            {named.isFetching ? "Searching…" : "No results."}
          </p>
        )}
      </div>
    </Modal>
  );
}
