import { Button } from "@patternfly/react-core";
import { useQuery } from "@tanstack/react-query";
import { EmptyHelp } from "../ui/EmptyHelp";
import { folderQuery } from "./api";
import { useFolderActions } from "./permissions";

/** Returns true once the namespace is known to have no items. */
export function useIsEmpty(namespace: string): boolean {
  return useQuery(folderQuery(namespace, "", 1)).data?.children.length === 0;
}

export function NoItems({
  namespace,
  onNew,
  onImport,
}: {
  namespace: string;
  onNew: () => void;
  onImport: () => void;
}) {
  const { canCreate, canImport } = useFolderActions(namespace, "");
  return (
    <EmptyHelp
      title="No configuration yet"
      curl={`curl -X PUT $api/namespaces/${encodeURIComponent(namespace)}/configs/checkout/application.yaml --data-binary 'payment: card'`}
    >
      <p>
        An item is a configuration file, such as checkout/application.yaml. Applications read it and
        are notified when it changes.
      </p>
      <p className="config-begin">
        {canCreate && <Button onClick={onNew}>Create item</Button>}{" "}
        {canImport && (
          <Button variant="secondary" onClick={onImport}>
            Import from Nacos, Consul, Apollo or files
          </Button>
        )}
      </p>
    </EmptyHelp>
  );
}
