import { useQueries, useQuery } from "@tanstack/react-query";
import { call, formWith, get, getAll, type Schemas } from "../../api/http";
import { useDebounced } from "../../ui/useDebounced";
import { withReveals, type MaskedConfiguration, type MaskedProperty } from "./masking";

export type Configuration = MaskedConfiguration;
export type Property = MaskedProperty;
export type Keys = Schemas["Keys"];

/** Selects an effective configuration. */
export interface ConfigSelection {
  readonly app: string;
  readonly profile: string;
  readonly labels: string;
}

/** A selection in a namespace. */
export interface Scope extends ConfigSelection {
  readonly namespace: string;
}

/** A column of the table of values. */
export type ValueColumn = Omit<Configuration, keyof Scope> &
  Scope & {
    readonly title: string;
    /** The properties that a rollout changes, by key. Null stands for a removed one. */
    readonly canary?: ReadonlyMap<string, Property | null>;
  };

export function profileName(profile = ""): string {
  return profile || "no profile";
}

const ITEMS_MAX = 10_000;
const DEBOUNCE_MILLIS = 350;
/** An item labelled `for.zone=a` applies to clients labelled `zone=a`. */
const CONDITION_PREFIX = "for.";

/** Layers depend on the items and on the namespace's settings. */
function watchesOf(namespace: string) {
  return [`/config/${namespace}`, `/muster/namespaces/${namespace}`];
}

const EFFECTIVE = "namespaces/{namespace}/effective/{app}";

async function getEffective(
  namespace: string,
  { app, profile, labels }: ConfigSelection,
  signal: AbortSignal,
  canaries?: true,
): Promise<Configuration> {
  const path = { namespace, app };
  const query = { profile, labels, asApplication: true, partial: true, canaries };
  const masked = await get(EFFECTIVE, { path, query: { ...query, masked: true }, signal });
  return withReveals(formWith("activeProfiles", masked), async () =>
    formWith("activeProfiles", await get(EFFECTIVE, { path, query })),
  );
}

/** The effective configuration of each scope, by the application's own rules. */
export function useConfigurations(scopes: readonly Scope[]) {
  return useQueries({
    queries: scopes.map(({ namespace, app, profile, labels }) => ({
      queryKey: ["effective", namespace, { app, profile, labels }],
      queryFn: ({ signal }: { signal: AbortSignal }) =>
        getEffective(namespace, { app, profile, labels }, signal),
      meta: { watches: watchesOf(namespace) },
    })),
  });
}

/** The configuration of each scope as it would be with all canaries published. */
export function useCanaryConfigurations(scopes: readonly Scope[]) {
  return useQueries({
    queries: scopes.map(({ namespace, app, profile, labels }) => ({
      queryKey: ["effective", namespace, { app, profile, labels }, "canaries"],
      queryFn: ({ signal }: { signal: AbortSignal }) =>
        getEffective(namespace, { app, profile, labels }, signal, true),
      meta: { watches: [...watchesOf(namespace), `/muster/rollouts/${namespace}`] },
      gcTime: 0,
    })),
  });
}

/** The configuration as it would be with `appNamedLayers` enabled, and the keys that would change. */
export function useAppNamedLayersPreview(namespace: string, typed: ConfigSelection) {
  const { app, profile, labels } = useDebounced(typed, DEBOUNCE_MILLIS);
  return useQuery({
    queryKey: ["effective", "preview", namespace, app, profile, labels],
    queryFn: async ({ signal }) => {
      const path = { namespace, app };
      const query = { profile, labels, diff: true, partial: true };
      const body = { appNamedLayers: true };
      return (await call("POST", EFFECTIVE, { path, query, body, signal })).data;
    },
    enabled: app !== "",
    meta: { watches: watchesOf(namespace) },
  });
}

export function enableAppNamedLayers(namespace: string) {
  return call("PUT", "namespaces/{namespace}", {
    path: { namespace },
    body: { appNamedLayers: true },
  });
}

/** Lists the client labels, such as `zone=a`, that some item's `for.` condition requires. */
export function useVariantLabels(namespace: string) {
  return useQuery({
    queryKey: ["effective", "labels", namespace],
    queryFn: async ({ signal }) => {
      const items = await getAll("namespaces/{namespace}/configs", "items", {
        path: { namespace },
        query: { search: "application" },
        signal,
        max: ITEMS_MAX,
      });
      const labels = items.entries
        .flatMap((item) => Object.entries(item.labels))
        .filter(([name]) => name.startsWith(CONDITION_PREFIX))
        .map(([name, value]) => `${name.slice(CONDITION_PREFIX.length)}=${value}`);
      return [...new Set(labels)].sort();
    },
    meta: { watches: watchesOf(namespace) },
  });
}

/** Finds a key's definitions, references and the applications that use it. */
export function useKeyUsage(namespace: string, key: string) {
  return useQuery({
    queryKey: ["effective", "key", namespace, key],
    queryFn: ({ signal }) =>
      get("namespaces/{namespace}/keys", { path: { namespace }, query: { key }, signal }),
    enabled: key !== "",
    meta: { watches: watchesOf(namespace) },
  });
}
