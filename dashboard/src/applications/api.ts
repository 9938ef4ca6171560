import { useQueries, useQuery, useQueryClient } from "@tanstack/react-query";
import { call, get, type Schemas } from "../api/http";
import { itemPath } from "../api/items";
import { useProposeChange } from "../ui/changeRequests";
import { showWarnings } from "../ui/warnings";
import { getEffective } from "./effective/api";
import { notify } from "../ui/notices";
import { AUTHOR } from "../ui/stored";
import { propertiesLine, type Target } from "./targets";

export type Application = Pick<Schemas["Application"], "name" | "profiles" | "items">;
export type Process = Schemas["ApplicationProcess"];

/** One configuration of an application. An empty profile means that none is requested. */
export interface Scope {
  readonly namespace: string;
  readonly profile: string;
}

const PROPERTY = "namespaces/{namespace}/properties/{item}";

export function profileName(profile = ""): string {
  return profile || "no profile";
}

/** The effective configuration of each scope. */
export function useConfigurations(app: string, scopes: readonly Scope[]) {
  return useQueries({
    queries: scopes.map(({ namespace, profile }) => ({
      queryKey: ["effective", namespace, { app, profile, labels: "" }],
      queryFn: ({ signal }: { signal: AbortSignal }) =>
        getEffective(namespace, { app, profile }, signal),
      meta: { watches: [`/config/${namespace}`, `/muster/namespaces/${namespace}`] },
    })),
  });
}

/** An application's processes and what they run. */
export function useApplication(namespace: string, app: string) {
  return useQuery({
    queryKey: ["applications", "detail", namespace, app],
    queryFn: ({ signal }) =>
      get("namespaces/{namespace}/applications/{app}", { path: { namespace, app }, signal }),
    meta: {
      watches: [
        "/config",
        "/services",
        "/muster/reads",
        "/muster/processes",
        "/muster/deliveries",
        "/muster/rollouts",
      ].map((branch) => `${branch}/${namespace}`),
    },
  });
}

/**
 * Returns a function that sets a property, or removes it if the value is undefined. It never overwrites a
 * newer revision of the target.
 */
export function usePropertyWrite(
  namespace: string,
  target: Target | undefined,
  asRequest: boolean,
) {
  const id = { namespace, name: target?.item ?? "" };
  const request = useProposeChange(id);
  const client = useQueryClient();
  return async (value: string | undefined, message: string) => {
    if (target === undefined) return;
    const { key, line, revision } = target;
    const content = revision === 0 ? propertiesLine(key, value ?? "") : undefined;
    if (asRequest) {
      const property = { key, line, value, delete: value === undefined };
      return request({ base: revision, ...(content ? { content } : { property }) }, message);
    }
    const query = { author: AUTHOR.get(), message };
    const item = { path: itemPath(id), query, ifRevision: revision };
    const property = { ...item, query: { ...query, key, line } };
    const send = () => {
      if (value === undefined) return call("DELETE", PROPERTY, property);
      if (content === undefined) {
        const headers = { "Content-Type": "text/plain" };
        return call("PUT", PROPERTY, { ...property, headers, body: value });
      }
      const headers = { "Content-Type": "text/x-java-properties" };
      return call("PUT", "namespaces/{namespace}/configs/{item}", {
        ...item,
        headers,
        body: content,
      });
    };
    const { data } = await send();
    notify(`Published ${id.name}`);
    showWarnings(data);
    await client.invalidateQueries({ queryKey: ["effective"] });
  };
}
