import { expect, test } from "vitest";
import type { InstanceDetail } from "./api";
import { componentStatus, hasEditableChecks, isUnchecked, newCheck, withType } from "./checks";

const passing = (output: string) => ({ health: "passing", sinceMillis: 0, output }) as const;

test.each<[Partial<InstanceDetail>, boolean, boolean]>([
  [{}, true, true],
  [{ checks: [newCheck()] }, false, true],
  [{ ttlSeconds: 15 }, false, false],
  [{ registeredBy: { protocol: "consul" } }, true, false],
  [
    { registeredBy: { protocol: "nacos" }, components: { "check:nacos": passing("n1: ok") } },
    false,
    false,
  ],
  [{ registeredBy: undefined }, false, false],
])("an instance with %j is unchecked: %s, and editable: %s", (fields, unchecked, editable) => {
  const instance = {
    registeredBy: { protocol: "rest" },
    components: {},
    ...fields,
  } as InstanceDetail;
  expect([isUnchecked(instance), hasEditableChecks(instance)]).toEqual([unchecked, editable]);
});

test("a check of another type keeps only the common options", () => {
  const common = { id: "web", port: "admin", unhealthyThreshold: 5 };
  expect(withType({ ...common, type: "http", path: "/up" }, "tcp")).toEqual({
    ...common,
    type: "tcp",
  });
});

test.each([
  ["lease", undefined, "passing"],
  ["check:web", undefined, "pending"],
  ["check:web", passing("has not been checked yet"), "pending"],
  ["check:web", passing("no node can run the check: not allowed"), "unchecked"],
  ["check:web", passing("n1: HTTP 200"), "passing"],
])("the component %s with %j is %s", (name, component, status) => {
  expect(componentStatus(name, component)).toBe(status);
});

test("a new check replaces no other", () => {
  expect(newCheck([newCheck()]).id).not.toBe(newCheck().id);
});
