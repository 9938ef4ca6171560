import { useQuery } from "@tanstack/react-query";
import { call, getBytes, type Schemas } from "../api/http";
import { treePathOf, type PrimitiveId } from "./kinds";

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

const COUNTER = "namespaces/{namespace}/counters/{counter}";

function counterPath({ namespace, name }: PrimitiveId) {
  return { namespace, counter: name };
}

function decode({ data }: { data: Uint8Array }): unknown {
  return parseCounters(new TextDecoder().decode(data));
}

/** Reads pages of counters until there are `max`. */
export async function listCounters(
  namespace: string,
  { signal, max }: { signal: AbortSignal; max: number },
): Promise<{ entries: readonly Counter[]; complete: boolean }> {
  const entries: Counter[] = [];
  let cursor: string | undefined;
  do {
    const options = { path: { namespace }, query: { limit: 1000, cursor }, signal };
    const page = decode(await getBytes("namespaces/{namespace}/counters", options)) as CounterPage;
    entries.push(...page.counters);
    cursor = page.next;
  } while (cursor !== undefined && entries.length < max);
  return { entries, complete: cursor === undefined };
}

export function useCounter(namespace: string, name: string) {
  return useQuery({
    queryKey: ["coordination", namespace, "counters", name],
    queryFn: async ({ signal }) =>
      decode(
        await getBytes(COUNTER, { path: counterPath({ namespace, name }), signal }),
      ) as Counter,
    meta: { watches: [`${treePathOf(namespace, "counters")}/${name}`] },
  });
}

/** Sets a counter. The value is a string of digits, sent as a JSON number. */
export function setCounter(id: PrimitiveId, value: string, ifRevision: number): Promise<unknown> {
  const body = new Blob([`{"value":${value}}`]);
  return call("PUT", COUNTER, { path: counterPath(id), body, ifRevision });
}

export function addToCounter(id: PrimitiveId, add: string): Promise<unknown> {
  return call("POST", COUNTER, { path: counterPath(id), body: new Blob([`{"add":${add}}`]) });
}

export function deleteCounter(id: PrimitiveId, ifRevision: number): Promise<unknown> {
  return call("DELETE", COUNTER, { path: counterPath(id), ifRevision });
}
