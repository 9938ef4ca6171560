import { useQuery } from "@tanstack/react-query";
import { call, getBytes, type Options, type Schemas } from "../api/http";
import { nodeOf, resourceOf } from "./kinds";

export type Counter = Omit<Schemas["CounterValue"], "value"> & {
  /** A whole number of 64 bits, as text: those beyond 2^53 would be rounded. */
  readonly value: string;
};

type CounterPage = Omit<Schemas["CounterPage"], "counters"> & {
  readonly counters: readonly Counter[];
};

/** Reads JSON in which the values of counters are whole numbers of any size. */
export function parseCounters(json: string): unknown {
  return JSON.parse(json.replace(/"value":(-?\d+)/g, '"value":"$1"'));
}

/** Such as "9,007,199,254,740,993". */
export function grouped(value: string): string {
  return value.replace(/\B(?=(\d{3})+$)/g, ",");
}

async function read(path: string, options: Options): Promise<unknown> {
  const { data } = await getBytes(path, options);
  return parseCounters(new TextDecoder().decode(data));
}

/** All counters, up to a number of them. */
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
    meta: { watches: [`${nodeOf(namespace, "counters")}/${name}`] },
  });
}

/** @param value a whole number, as it is typed */
export function setCounter(resource: string, value: string, ifRevision: number): Promise<unknown> {
  return call("PUT", resource, { body: `{"value":${value}}`, ifRevision });
}

export function addToCounter(resource: string, add: string): Promise<unknown> {
  return call("POST", resource, { body: `{"add":${add}}` });
}
