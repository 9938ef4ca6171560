import { useQuery } from "@tanstack/react-query";
import { getAll, type Schemas } from "./http";

export type Namespace = Schemas["Namespace"];

const NAMESPACES_MAX = 10_000;

export function useNamespaces() {
  return useQuery({
    queryKey: ["namespaces"],
    queryFn: async ({ signal }) => {
      const all = await getAll("namespaces", "namespaces", {
        signal,
        max: NAMESPACES_MAX,
      });
      return all.entries;
    },
    meta: { watches: ["/muster/namespaces"] },
  });
}

/** Returns a predicate that is true only if a namespace is known not to exist. */
export function useIsUnknownNamespace(): (name: string) => boolean {
  const { data } = useNamespaces();
  return (name) =>
    name !== "" &&
    data !== undefined &&
    data.length < NAMESPACES_MAX &&
    !data.some((namespace) => namespace.name === name);
}

/** The number of approvals that a namespace requires. */
export function useApprovals(namespace: string): number {
  return useNamespaces().data?.find(({ name }) => name === namespace)?.approvals ?? 0;
}

/** Whether the namespace refuses a write that would skip its default canary. */
export function useRequiresCanary(namespace: string): boolean {
  return useNamespaces().data?.find(({ name }) => name === namespace)?.requireCanary ?? false;
}

/** Returns the canary that a namespace's changes get by default, if it has one. */
export function useDefaultRollout(namespace: string) {
  const rollout = useNamespaces().data?.find(({ name }) => name === namespace)?.rollout;
  return rollout?.steps === "none" ? undefined : rollout;
}

export function currentFreeze({ freezes }: Namespace, nowMillis: number) {
  return freezes.find(
    ({ from, until }) => Date.parse(from) <= nowMillis && nowMillis < Date.parse(until),
  );
}
