import {
  MutationObserver,
  QueryObserver,
  onlineManager,
  type QueryClient,
} from "@tanstack/react-query";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ApiProblem } from "./http";
import type { LiveStream, TreeEvent } from "./live";
import { ME } from "./me";
import { affectsQuery, createQueryClient, pollEvery, refetchOnChanges } from "./queries";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Connects the query client to a fake stream whose events the test emits. */
function live(client: QueryClient) {
  const listeners: { changes: (events: readonly TreeEvent[]) => void }[] = [];
  const stream = {
    subscribe: (listener: (typeof listeners)[0]) => {
      listeners.push(listener);
      return () => undefined;
    },
    permit: vi.fn(),
  };
  const stop = refetchOnChanges(client, stream as unknown as LiveStream);
  const change = (events: readonly TreeEvent[]) =>
    listeners.forEach((listener) => listener.changes(events));
  return { change, stop, permit: stream.permit };
}

test("a slow query completes despite frequent changes, and is then refetched", async () => {
  const client = createQueryClient();
  const { change, stop } = live(client);
  let reads = 0;
  const observer = new QueryObserver(client, {
    queryKey: ["slow"],
    queryFn: () => new Promise<number>((done) => setTimeout(() => done(++reads), 2_500)),
    meta: { watches: ["/services/shop"] },
  });
  const unsubscribe = observer.subscribe(() => undefined);

  for (let revision = 1; revision <= 5; revision++) {
    change([{ kind: "changed", path: "/services/shop/cart", revision }]);
    await vi.advanceTimersByTimeAsync(1_000);
  }
  expect(observer.getCurrentResult().data).toBe(1);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(observer.getCurrentResult().data).toBeGreaterThan(1);
  const settled = reads;
  await vi.advanceTimersByTimeAsync(10_000);
  expect(reads).toBe(settled);
  unsubscribe();
  stop();
});

test.each([
  [403, 1],
  [404, 4],
])("after a %i, a polled and watched query is fetched %i times", async (status, times) => {
  const client = createQueryClient();
  const { change, stop } = live(client);
  const queryFn = vi.fn(() => Promise.reject(new ApiProblem(status, "", "")));
  const unsubscribe = new QueryObserver(client, {
    queryKey: ["polled"],
    queryFn: queryFn,
    refetchInterval: pollEvery(5_000),
    meta: { watches: ["/services"] },
  }).subscribe(() => undefined);
  await vi.advanceTimersByTimeAsync(11_000);
  change([event("/services/shop")]);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(queryFn).toHaveBeenCalledTimes(times);
  unsubscribe();
  stop();
});

test("an offline mutation fails instead of being queued", async () => {
  onlineManager.setOnline(false);
  const writing = new MutationObserver(createQueryClient(), {
    mutationFn: () => Promise.reject(new ApiProblem(0, "unreachable", "no answer")),
  });
  await expect(writing.mutate()).rejects.toThrow("no answer");
  onlineManager.setOnline(true);
});

const event = (path: string, kind: TreeEvent["kind"] = "changed"): TreeEvent => ({
  kind,
  path,
  revision: 1,
});
const watching = (...watches: string[]) => ({ meta: { watches } });

test.each<[string, TreeEvent, boolean]>([
  ["a change of that node", event("/config/shop"), true],
  ["a change of a descendant", event("/config/shop/a/b.yaml"), true],
  ["a sibling with the same prefix", event("/config/shopping"), false],
  ["a data change of an ancestor", event("/config"), false],
  ["the deletion of an ancestor", event("/config", "deleted"), true],
  ["an unrelated change", event("/services/shop"), false],
])("a query that watches /config/shop is affected by %s: %s", (_, change, expected) => {
  expect(affectsQuery([change], watching("/config/shop"))).toBe(expected);
});

test("an empty watch path matches every event, and no watch matches none", () => {
  expect(affectsQuery([event("/x")], watching(""))).toBe(true);
  expect(affectsQuery([event("/x")], { meta: undefined })).toBe(false);
});

test("a 401 shows the sign-in page, and a later one leaves it alone", async () => {
  const client = createQueryClient();
  const deny = () => Promise.reject(new ApiProblem(401, "", ""));
  const readMe = vi.fn<() => Promise<string>>(deny).mockResolvedValueOnce("jane");
  const me = new QueryObserver(client, { queryKey: [ME], queryFn: readMe });
  const unsubscribe = me.subscribe(() => undefined);
  await vi.advanceTimersByTimeAsync(0);

  for (const page of ["first", "late"]) {
    await expect(client.query({ queryKey: [page], queryFn: deny })).rejects.toThrow();
    await vi.advanceTimersByTimeAsync(0);
    expect(me.getCurrentResult().error?.status).toBe(401);
    expect(readMe).toHaveBeenCalledTimes(2);
  }
  unsubscribe();
});

test("leaves the stream when the session ends, and returns after a sign-in", async () => {
  const client = createQueryClient();
  let listeners = 0;
  const stream = {
    subscribe: () => {
      listeners++;
      return () => listeners--;
    },
    permit: () => undefined,
  };
  const stop = refetchOnChanges(client, stream as unknown as LiveStream);
  const failWith = (status: number) =>
    expect(
      client.query({
        queryKey: [ME],
        queryFn: () => Promise.reject(new ApiProblem(status, "", "")),
      }),
    ).rejects.toThrow();

  await failWith(500);
  expect(listeners).toBe(1);
  await failWith(401);
  expect(listeners).toBe(0);
  await client.resetQueries();
  expect(listeners).toBe(1);
  stop();
  expect(listeners).toBe(0);
});

test.each([
  [[], false],
  [[{ verbs: ["register"], on: "/namespaces/shop/services/cart" }], true],
])("a user with the grants %j may watch: %s", (grants, isPermitted) => {
  const client = createQueryClient();
  const { stop, permit } = live(client);
  client.setQueryData([ME], { grants });
  expect(permit).toHaveBeenLastCalledWith(isPermitted);
  stop();
});
