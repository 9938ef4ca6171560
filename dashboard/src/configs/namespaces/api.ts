import { useQuery } from "@tanstack/react-query";
import { call, getAll, type Schemas } from "../../api/http";
import { pollEvery } from "../../api/queries";
import { AUTHOR } from "../../ui/stored";

/** A namespace with its item and service counts. */
export type CountedNamespace = Required<Omit<Schemas["Namespace"], "filtered" | "rollout">> &
  Pick<Schemas["Namespace"], "rollout">;

const POLL_MILLIS = 5_000;
const NAMESPACES_MAX = 10_000;

async function countNamespaces(signal?: AbortSignal) {
  const all = await getAll("namespaces", "namespaces", {
    query: { counts: true },
    signal,
    max: NAMESPACES_MAX,
  });
  // The schema has the counts as optional, but `counts` makes the server send them.
  return all.entries.map((each): CountedNamespace => ({
    items: 0,
    services: 0,
    bytes: 0,
    ...each,
  }));
}

export function useCountedNamespaces() {
  return useQuery({
    queryKey: ["namespaces", "counted"],
    queryFn: ({ signal }) => countNamespaces(signal),
    refetchInterval: pollEvery(POLL_MILLIS),
    meta: { watches: ["/muster/namespaces"] },
  });
}

/** Fetches a namespace's current counts, or null if it does not exist. */
export async function countNamespace(name: string, signal?: AbortSignal) {
  const all = await countNamespaces(signal);
  return all.find((each) => each.name === name) ?? null;
}

/**
 * Creates the namespace if `revision` is 0. Otherwise updates it if it is still at that revision.
 */
export function saveNamespace(name: string, revision: number, settings?: Schemas["NamespaceBody"]) {
  return call("PUT", "namespaces/{namespace}", {
    path: { namespace: name },
    ifRevision: revision,
    body: settings,
  });
}

const ITEMS_MAX = 100_000;

/** Lists the names of a namespace's secrets. */
export async function listSecrets(namespace: string, signal: AbortSignal): Promise<string[]> {
  const { entries } = await getAll("namespaces/{namespace}/configs", "items", {
    path: { namespace },
    signal,
    max: ITEMS_MAX,
  });
  return entries.filter(({ secret }) => secret).map(({ name }) => name);
}

/** Deletes a namespace and its contents. */
/** Deletes a namespace with its contents, if it still has the counts that the user saw. */
export function deleteNamespace(name: string, seen: CountedNamespace | null | undefined) {
  return call("DELETE", "namespaces/{namespace}", {
    path: { namespace: name },
    query: { force: true, items: seen?.items, services: seen?.services },
  });
}

export const SAMPLE = { item: "checkout/application.yaml", content: "payment: card\n" } as const;
export const INSTANCE = { address: "10.0.0.1", port: 8080, ttlSeconds: 60 } as const;

export function publishSample(namespace: string) {
  return call("PUT", "namespaces/{namespace}/configs/{item}", {
    path: { namespace, item: SAMPLE.item },
    query: { author: AUTHOR.get(), message: "first steps" },
    headers: { "Content-Type": "application/yaml" },
    body: SAMPLE.content,
  });
}

export function registerSample(namespace: string) {
  return call("PUT", "namespaces/{namespace}/services/{service}/instances/{id}", {
    path: { namespace, service: "cart", id: "cart-1" },
    body: INSTANCE,
  });
}
