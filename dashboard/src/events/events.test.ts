import { expect, test } from "vitest";
import type { TreeEvent } from "../api/live";
import { lineOf } from "./facts";
import { addressOf, tell } from "./stories";
import { Tail } from "./tail";

function events(revision: number, ...told: readonly (readonly [TreeEvent["kind"], string])[]) {
  return told.map(([kind, path]): TreeEvent => ({ kind, path, revision }));
}

const said = (all: readonly TreeEvent[]) =>
  tell(all).map(({ subject, deed }) => `${subject} ${deed}`);

test("the tree events of a release become one entry", () => {
  const [story] = tell(
    events(
      4,
      ["created", "/history/shop/a%2Fb.yaml"],
      ["created", "/history/shop/a%2Fb.yaml/r0000000000"],
      ["created", "/config/shop/a"],
      ["created", "/config/shop/a/b.yaml"],
    ),
  );
  expect(story).toMatchObject({
    subject: "a/b.yaml",
    deed: "created",
    namespace: "shop",
    more: { release: 1 },
  });
  expect(story && addressOf(story)).toBe("/ns/shop/configs/a/b.yaml");
  const release = ["created", "/history/shop/a%2Fb.yaml/r0000000007"] as const;
  expect(said(events(5, release, ["changed", "/config/shop/a/b.yaml"]))).toEqual([
    "a/b.yaml published",
  ]);
  expect(said(events(6, release, ["attributes", "/config/shop/a/b.yaml"]))).toEqual([
    "a/b.yaml metadata updated",
  ]);
  expect(said(events(7, release, ["deleted", "/config/shop/a/b.yaml"]))).toEqual([
    "a/b.yaml deleted",
  ]);
});

test("describes service, coordination and cluster events", () => {
  expect(
    said([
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
    said(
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
  tail.add(tell([...events(5, ["created", "/e"]), ...events(6, ["created", "/f"])]));
  tail.precede(tell([...events(4, ["created", "/d"]), ...events(5, ["created", "/e"])]));
  tail.add(tell([...events(6, ["created", "/f"]), ...events(7, ["created", "/g"])]));
  expect(tail.shown().stories.map(({ subject }) => subject)).toEqual(["/g", "/f", "/e", "/d"]);
});

test("pausing freezes the view and counts new entries", () => {
  const tail = new Tail();
  tail.add(tell(events(1, ["created", "/a"])));
  tail.pause();
  tail.narrow({ branch: "data", namespace: "", text: "" });
  tail.add(tell(events(2, ["created", "/b"], ["created", "/muster/hosts/h"])));
  expect(tail.shown()).toMatchObject({ paused: true, meanwhile: 1 });
  expect(tail.shown().stories).toHaveLength(1);
  tail.resume();
  expect(tail.shown()).toMatchObject({ paused: false, meanwhile: 0 });
  expect(tail.shown().stories).toHaveLength(2);
});

test("matching entries outlast unrelated traffic, within a memory limit", () => {
  const tail = new Tail();
  tail.narrow({ branch: "", namespace: "", text: "Rare" });
  tail.add(tell(events(1, ["created", "/rare"])));
  const noise = Array.from({ length: 1_000 }, (_, index) => ["created", `/n${index}`] as const);
  for (let revision = 2; revision < 14; revision++) tail.add(tell(events(revision, ...noise)));
  expect(tail.shown().stories.map(({ subject }) => subject)).toEqual(["/rare"]);
  tail.narrow({ branch: "", namespace: "", text: "" });
  expect(tail.shown().stories).toHaveLength(2_000);
});

test("an empty fact is formatted with the word no", () => {
  expect(lineOf({ grants: "read /namespaces/shop", holders: "" })).toBe(
    "grants read /namespaces/shop, no holders",
  );
  expect(lineOf({})).toBe("");
});
