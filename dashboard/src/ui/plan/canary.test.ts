import { expect, test } from "vitest";
import { ApiProblem } from "../../api/http";
import { fieldErrorOf, type CanaryTarget } from "./canary";

test.each<[CanaryTarget["by"], Record<string, string>, "value" | "where" | undefined]>([
  ["steps", { parameter: "steps" }, "value"],
  ["steps", { parameter: "where" }, "where"],
  ["where", { parameter: "where" }, "value"],
  ["clients", { limit: "rollout.clients" }, "value"],
  ["steps", { limit: "rollout.wait" }, "value"],
  ["steps", { field: "changes[0].rollout.steps" }, "value"],
  ["steps", { field: "changes[3].rollout.where" }, "where"],
  ["steps", { field: "changes[0].content" }, undefined],
  ["steps", { limit: "request.bytes" }, undefined],
  ["steps", {}, undefined],
])("by %s, a problem with %o is shown at the %s field", (by, body, field) => {
  const problem = new ApiProblem(400, "", "Invalid value.", body);
  const fieldError = fieldErrorOf(problem, { by, value: "", where: "" });
  expect(fieldError).toEqual(field && { field, why: "Invalid value." });
});
