import { useNamespaces } from "../api/namespaces";
import { NamespaceLabels } from "./NamespaceLabels";

/** {@link NamespaceLabels} for a screen that knows only the namespace's name. */
export function NamespaceStatus({ name }: { name: string }) {
  const namespace = useNamespaces().data?.find((each) => each.name === name);
  return namespace && <NamespaceLabels namespace={namespace} />;
}
