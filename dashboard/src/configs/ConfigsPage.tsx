import { Button, SearchInput, ToggleGroup, ToggleGroupItem } from "@patternfly/react-core";
import { useState, type ComponentType } from "react";
import { useParams } from "react-router";
import { resourceIn } from "../api/permissions";
import { apiUrl } from "../api/http";
import { folderAddress } from "../ui/addresses";
import { SearchField } from "../ui/SearchField";
import { NamespaceStatus } from "../ui/NamespaceStatus";
import { Screen } from "../ui/Screen";
import { useDebounced } from "../ui/useDebounced";
import { useUrlState } from "../ui/useUrlState";
import { ListenerStatus } from "./ListenerStatus";
import "./configs.css";
import { DeletedItems } from "./DeletedItems";
import { DeleteFolderDialog, RenameFolderDialog } from "./FolderDialogs";
import { FolderTree } from "./FolderTree";
import { ItemList } from "./ItemList";
import { useListenerCounts } from "./listenerCounts";
import { joinPath, prefixOf } from "./names";
import { NewItem } from "./NewItem";
import { NoItems, useIsEmpty } from "./NoItems";
import { useFolderActions } from "./permissions";
import { CopyDialog } from "./transfer/CopyDialog";
import { ImportDialog } from "./transfer/ImportDialog";

type Dialog = ComponentType<{ namespace: string; folder: string; onClose: () => void }>;
const VIEWS = [
  ["tree", "Folders"],
  ["list", "List"],
  ["deleted", "Deleted"],
] as const;
const DEBOUNCE_MILLIS = 250;

/** The configuration items of a namespace, or of one folder in it. */
export function ConfigsPage() {
  const { namespace = "" } = useParams();
  const [folder] = useUrlState("in");
  const [view, setView] = useUrlState("view", "tree");
  const [search, setSearch] = useUrlState("search");
  const [content, setContent] = useUrlState("content");
  const [label, setLabel] = useUrlState("label");
  const [dialog, setDialog] = useState<{ readonly Component: Dialog }>();
  const listenerCounts = useListenerCounts(namespace, prefixOf(folder));
  const folderListeners = listenerCounts?.prefixes.get(prefixOf(folder));
  const isEmpty = useIsEmpty(namespace);
  const { canCreate, canExport, canImport, canCopy, canRenameOrDelete } = useFolderActions(
    namespace,
    folder,
  );
  const filter = {
    prefix: prefixOf(folder),
    search: useDebounced(search, DEBOUNCE_MILLIS),
    searchContent: useDebounced(content, DEBOUNCE_MILLIS),
    label: useDebounced(label, DEBOUNCE_MILLIS),
  };
  const filtered = [search, content, label].some((text) => text !== "");
  // Search results are always shown as a list.
  const isDeleted = view === "deleted";
  const activeView = filtered && !isDeleted ? "list" : view;
  const open = (Component: Dialog) => () => setDialog({ Component });

  return (
    <Screen
      lists={resourceIn(namespace, "configs", folder)}
      title={folder.slice(folder.lastIndexOf("/") + 1) || "Configs"}
      breadcrumbs={breadcrumbsOf(namespace, folder)}
      labels={
        <>
          <NamespaceStatus name={namespace} />{" "}
          {folderListeners && (
            <span className="muster-subtle">
              {folder === "" ? "Namespace" : "Folder"} listeners:{" "}
              <ListenerStatus counts={folderListeners} />
            </span>
          )}
        </>
      }
      actions={
        <div className="config-actions">
          {!isEmpty && canExport && (
            <Button variant="link" component="a" href={exportUrl(namespace, folder)} download>
              Export
            </Button>
          )}
          {!isEmpty && canCopy && (
            <Button variant="link" onClick={open(CopyDialog)}>
              Copy to…
            </Button>
          )}
          {!isEmpty && canRenameOrDelete && (
            <>
              <Button variant="link" onClick={open(RenameFolderDialog)}>
                Rename folder
              </Button>
              <Button variant="link" isDanger onClick={open(DeleteFolderDialog)}>
                Delete folder
              </Button>
            </>
          )}
          {canImport && (
            <Button variant="secondary" onClick={open(ImportDialog)}>
              Import
            </Button>
          )}
          {canCreate && <Button onClick={open(NewItem)}>New item</Button>}
        </div>
      }
    >
      <div className="config-filters">
        <SearchField label="Search by name" value={search} onChange={setSearch} />
        <SearchInput
          isDisabled={isDeleted}
          aria-label="Search content"
          placeholder="Search content"
          value={content}
          onChange={(_, value) => setContent(value)}
          onClear={() => setContent("")}
        />
        <SearchInput
          isDisabled={isDeleted}
          aria-label="Labels"
          placeholder="Labels: team=pay,zone"
          value={label}
          onChange={(_, value) => setLabel(value)}
          onClear={() => setLabel("")}
        />
        <ToggleGroup aria-label="View">
          {VIEWS.map(([name, text]) => (
            <ToggleGroupItem
              key={name}
              buttonId={`view-${name}`}
              text={text}
              isSelected={activeView === name}
              isDisabled={filtered && name === "tree"}
              onChange={() => setView(name)}
            />
          ))}
        </ToggleGroup>
      </div>
      {isDeleted ? (
        <DeletedItems namespace={namespace} search={search} />
      ) : isEmpty ? (
        <NoItems namespace={namespace} onNew={open(NewItem)} onImport={open(ImportDialog)} />
      ) : activeView === "list" ? (
        <ItemList namespace={namespace} filter={filter} listenerCounts={listenerCounts} />
      ) : (
        <FolderTree namespace={namespace} folder={folder} listenerCounts={listenerCounts} />
      )}
      {dialog && (
        <dialog.Component
          namespace={namespace}
          folder={folder}
          onClose={() => setDialog(undefined)}
        />
      )}
    </Screen>
  );
}

function exportUrl(namespace: string, folder: string): string {
  const query = { prefix: prefixOf(folder) };
  return apiUrl("GET", "namespaces/{namespace}/export", { path: { namespace }, query });
}

/** Returns the breadcrumbs of the folder's ancestors. */
function breadcrumbsOf(namespace: string, folder: string): readonly (readonly [string, string])[] {
  if (folder === "") return [];
  const names = folder.split("/").slice(0, -1);
  let path = "";
  return [
    [namespace, folderAddress(namespace, "")],
    ...names.map((name): readonly [string, string] => {
      path = joinPath(path, name);
      return [name, folderAddress(namespace, path)];
    }),
  ];
}
