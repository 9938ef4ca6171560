import { expect, test } from "vitest";
import type { TreeEvent } from "../api/live";
import { formatFacts } from "./facts";
import { entryAddress, toEntries } from "./entries";
import { pageOf } from "./Subject";
import { Tail } from "./tail";

function events(revision: number, ...changes: readonly (readonly [TreeEvent["kind"], string])[]) {
  return changes.map(([kind, path]): TreeEvent => ({ kind, path, revision }));
}

const describeAll = (all: readonly TreeEvent[]) =>
  toEntries(all).map(({ subject, action }) => `${subject} ${action}`);

test("the tree events of a release become one entry", () => {
  const [entry] = toEntries(
    events(
      4,
      ["created", "/history/shop/a%2Fb.yaml"],
      ["created", "/history/shop/a%2Fb.yaml/r0000000000"],
      ["created", "/config/shop/a"],
      ["created", "/config/shop/a/b.yaml"],
    ),
  );
  expect(entry).toMatchObject({
    subject: "a/b.yaml",
    action: "created",
    namespace: "shop",
    detail: { release: 1 },
  });
  expect(entry && entryAddress(entry)).toBe("/ns/shop/configs/a/b.yaml");
  const release = ["created", "/history/shop/a%2Fb.yaml/r0000000007"] as const;
  expect(describeAll(events(5, release, ["changed", "/config/shop/a/b.yaml"]))).toEqual([
    "a/b.yaml published",
  ]);
  expect(describeAll(events(6, release, ["attributes", "/config/shop/a/b.yaml"]))).toEqual([
    "a/b.yaml metadata updated",
  ]);
  expect(describeAll(events(7, release, ["deleted", "/config/shop/a/b.yaml"]))).toEqual([
    "a/b.yaml deleted",
  ]);
});

test("describes service, coordination and cluster events", () => {
  expect(
    describeAll([
      ...events(1, ["created", "/services/shop/cart"], ["created", "/services/shop/cart/cart-1"]),
      ...events(2, ["deleted", "/services/shop/cart/cart-1"]),
      ...events(3, ["created", "/muster/coordination/shop/locks/orders/holder-1f"]),
      ...events(4, ["deleted", "/muster/coordination/shop/locks/orders/holder-1f"]),
      ...events(5, ["created", "/muster/hosts/10.0.0.1"], ["changed", "/muster/leader"]),
      ...events(6, ["created", "/jobs/nightly"]),
    ]),
  ).toEqual([
    "cart/cart-1 registered",
    "cart/cart-1 deregistered",
    "Lock orders acquired",
    "Lock orders released",
    "Host 10.0.0.1 is in maintenance",
    "Cluster leader changed",
    "/jobs/nightly created",
  ]);
});

test("deleting a namespace produces one entry", () => {
  expect(
    describeAll(
      events(
        9,
        ["deleted", "/services/shop/cart/cart-1"],
        ["deleted", "/services/shop/cart"],
        ["deleted", "/services/shop"],
        ["deleted", "/muster/namespaces/shop"],
      ),
    ),
  ).toEqual(["Namespace shop deleted"]);
});

test("the tail is newest first and has no duplicates", () => {
  const tail = new Tail();
  tail.add(toEntries([...events(5, ["created", "/e"]), ...events(6, ["created", "/f"])]));
  tail.prepend(toEntries([...events(4, ["created", "/d"]), ...events(5, ["created", "/e"])]));
  tail.add(toEntries([...events(6, ["created", "/f"]), ...events(7, ["created", "/g"])]));
  expect(tail.snapshot().entries.map(({ subject }) => subject)).toEqual(["/g", "/f", "/e", "/d"]);
});

test("pausing freezes the view and counts new entries", () => {
  const tail = new Tail();
  tail.add(toEntries(events(1, ["created", "/a"])));
  tail.pause();
  tail.setFilter({ branch: "data", namespace: "", text: "" });
  tail.add(toEntries(events(2, ["created", "/b"], ["created", "/muster/hosts/h"])));
  expect(tail.snapshot()).toMatchObject({ paused: true, newCount: 1 });
  expect(tail.snapshot().entries).toHaveLength(1);
  tail.resume();
  expect(tail.snapshot()).toMatchObject({ paused: false, newCount: 0 });
  expect(tail.snapshot().entries).toHaveLength(2);
});

test("matching entries outlast unrelated traffic, within a memory limit", () => {
  const tail = new Tail();
  tail.setFilter({ branch: "", namespace: "", text: "Rare" });
  tail.add(toEntries(events(1, ["created", "/rare"])));
  const noise = Array.from({ length: 1_000 }, (_, index) => ["created", `/n${index}`] as const);
  for (let revision = 2; revision < 14; revision++) tail.add(toEntries(events(revision, ...noise)));
  expect(tail.snapshot().entries.map(({ subject }) => subject)).toEqual(["/rare"]);
  tail.setFilter({ branch: "", namespace: "", text: "" });
  expect(tail.snapshot().entries).toHaveLength(2_000);
});

test("an empty fact is formatted with the word no", () => {
  expect(formatFacts({ grants: "read /namespaces/shop", holders: "" })).toBe(
    "grants read /namespaces/shop, no holders",
  );
  expect(formatFacts({})).toBe("");
});

test.each([
  ["namespaces/shop/change-requests/3", "/ns/shop/changes/3"],
  ["namespaces/shop/locks/orders", "/ns/shop/coordination/locks/orders"],
  ["namespaces/shop/configs/web/a.yaml", "/ns/shop/configs/web/a.yaml"],
  ["namespaces/shop/bridges/consul", undefined],
  ["access/users/gil", undefined],
])("the audited resource %s has the page %s", (subject, page) => {
  expect(pageOf(subject)).toBe(page);
});
