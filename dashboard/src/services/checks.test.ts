import { expect, test } from "vitest";
import type { InstanceDetail } from "./api";
import { hasEditableChecks, isUnchecked, newCheck, withType } from "./checks";

test.each<[Partial<InstanceDetail>, boolean, boolean]>([
  [{}, true, true],
  [{ checks: [newCheck()] }, false, true],
  [{ ttlSeconds: 15 }, false, false],
  [{ registeredBy: { protocol: "consul" } }, true, false],
  [{ registeredBy: undefined }, false, false],
])("an instance with %j is unchecked: %s, and editable: %s", (fields, unchecked, editable) => {
  const instance = { registeredBy: { protocol: "rest" }, ...fields } as InstanceDetail;
  expect([isUnchecked(instance), hasEditableChecks(instance)]).toEqual([unchecked, editable]);
});

test("a check of another type keeps only the common options", () => {
  const common = { id: "web", port: "admin", unhealthyThreshold: 5 };
  expect(withType({ ...common, type: "http", path: "/up" }, "tcp")).toEqual({
    ...common,
    type: "tcp",
  });
});

test("a new check replaces no other", () => {
  expect(newCheck([newCheck()]).id).not.toBe(newCheck().id);
});
