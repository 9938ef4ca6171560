import { useQuery } from "@tanstack/react-query";
import { call, getBytes, type RequestOptions, type Schemas } from "../api/http";
import { treePathOf, resourceOf } from "./kinds";

export type Counter = Omit<Schemas["CounterValue"], "value"> & {
  /** A 64-bit integer as a string, because JavaScript numbers lose precision beyond 2^53. */
  readonly value: string;
};

type CounterPage = Omit<Schemas["CounterPage"], "counters"> & {
  readonly counters: readonly Counter[];
};

/** Parses JSON, reading counter values as strings. */
export function parseCounters(json: string): unknown {
  return JSON.parse(json.replace(/"value":(-?\d+)/g, '"value":"$1"'));
}

/** Adds thousands separators: "9,007,199,254,740,993". */
export function groupDigits(value: string): string {
  return value.replace(/\B(?=(\d{3})+$)/g, ",");
}

async function read(path: string, options: RequestOptions): Promise<unknown> {
  const { data } = await getBytes(path, options);
  return parseCounters(new TextDecoder().decode(data));
}

/** Reads pages of counters until there are `max`. */
export async function listCounters(
  path: string,
  { signal, max }: { signal: AbortSignal; max: number },
): Promise<{ entries: readonly Counter[]; complete: boolean }> {
  const entries: Counter[] = [];
  let cursor: string | undefined;
  do {
    const query = { limit: 1000, cursor };
    const page = (await read(path, { query, signal })) as CounterPage;
    entries.push(...page.counters);
    cursor = page.next;
  } while (cursor !== undefined && entries.length < max);
  return { entries, complete: cursor === undefined };
}

export function useCounter(namespace: string, name: string) {
  return useQuery({
    queryKey: ["coordination", namespace, "counters", name],
    queryFn: async ({ signal }) =>
      (await read(resourceOf(namespace, "counters", name), { signal })) as Counter,
    meta: { watches: [`${treePathOf(namespace, "counters")}/${name}`] },
  });
}

/** Sets a counter. The value is a string of digits, sent as a JSON number. */
export function setCounter(resource: string, value: string, ifRevision: number): Promise<unknown> {
  return call("PUT", resource, { body: `{"value":${value}}`, ifRevision });
}

export function addToCounter(resource: string, add: string): Promise<unknown> {
  return call("POST", resource, { body: `{"add":${add}}` });
}
