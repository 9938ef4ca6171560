import { useNamespaces } from "../api/namespaces";
import { resourceIn, useCan, usePermissions } from "../api/permissions";
import type { ItemId } from "../api/items";

/** Whether the user may change the item, directly or through a change request. */
export function useCanPublish({ namespace, name }: ItemId): boolean {
  return useCan("publish", resourceIn(namespace, "configs", name));
}

/** The actions to offer on a folder of items. */
export function useFolderActions(namespace: string, folder: string) {
  const { can, canWithin } = usePermissions();
  const namespaces = useNamespaces().data ?? [];
  // Import, export and copy need permission on the whole namespace, even for one folder.
  const canRead = (name: string) => can("read", resourceIn(name, "configs"));
  const canWrite = (name: string) => canRead(name) && can("publish", resourceIn(name, "configs"));
  const copyTargets = namespaces.filter(({ name }) => name !== namespace && canWrite(name));
  const here = resourceIn(namespace, "configs", folder);
  return {
    canRenameOrDelete: folder !== "" && can("read", here) && can("publish", here),
    canCreate: canWithin("publish", here),
    canExport: canRead(namespace),
    canImport: canWrite(namespace),
    canCopy: canRead(namespace) && copyTargets.length > 0,
    copyTargets,
  };
}
