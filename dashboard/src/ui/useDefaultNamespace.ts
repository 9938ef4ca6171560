import { useNamespaces, useIsUnknownNamespace } from "../api/namespaces";
import { NAMESPACE } from "./stored";

/** The namespace to use when the URL names none: the last one visited, else the first, else "". */
export function useDefaultNamespace(): string {
  const last = NAMESPACE.get();
  const isUnknown = useIsUnknownNamespace();
  const first = useNamespaces().data?.[0]?.name ?? "";
  return last === "" || isUnknown(last) ? first : last;
}
