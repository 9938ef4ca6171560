import { expect, test } from "vitest";
import { copiesOf, lagOf, lossOf } from "./summary";

const region = { type: "muster", config: { prefixes: [], intervalSeconds: 2 } };

test("never shows a lag as smaller than it is", () => {
  expect(lagOf({ ...region, status: { lagMillis: 1_200 } })).toBe("2 s");
  expect(lagOf({ ...region, status: { lagMillis: 90_000 } })).toBe("1 min 30 s");
  expect(lagOf({ ...region, status: {} })).toBe("unknown");
});

test("only a region that follows configuration has a lag", () => {
  expect(lagOf({ type: "muster", status: {} })).toBe("");
  expect(lagOf({ ...region, type: "consul", status: {} })).toBe("");
});

test("does not count Kubernetes objects as instances", () => {
  const status = { imported: 3, exported: 2 };
  const kubernetes = { type: "kubernetes", direction: "import", status };
  expect(copiesOf({ ...kubernetes, type: "muster", direction: "both" })).toBe(
    "3 imported, 2 exported",
  );
  expect(copiesOf(kubernetes)).toBe("3 imported");
  expect(copiesOf({ ...kubernetes, secrets: true })).toBe("3 imported, 2 objects written");
  expect(lossOf(kubernetes)).not.toContain("2 instances");
});
