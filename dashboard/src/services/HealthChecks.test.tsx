import { cleanup, render, screen } from "@testing-library/react";
import { afterEach, expect, test, vi } from "vitest";
import { InstanceStatusLabel } from "../ui/StatusLabel";
import type { InstanceDetail } from "./api";
import { HealthChecks } from "./HealthChecks";

vi.mock("./api", async (original) => ({ ...(await original()), useCanOnService: () => false }));

afterEach(cleanup);

function show(fields: Partial<InstanceDetail>) {
  const instance = {
    health: "passing",
    traffic: { result: "serving" },
    checks: [{ id: "port", type: "tcp" }],
    components: {},
    ...fields,
  } as InstanceDetail;
  render(
    <>
      <InstanceStatusLabel instance={instance} />
      <HealthChecks service={{ namespace: "shop", service: "db" }} instance={instance} />
    </>,
  );
}

test("a new check is pending until its first probe", () => {
  show({});
  expect(screen.getByRole("listitem").textContent).toMatch(/^pending/);
});

test("an instance that no node can check is never called passing", () => {
  const output = "no node can run the check: not allowed";
  show({
    unchecked: "not allowed",
    components: { "check:port": { health: "passing", sinceMillis: 0, output } },
  });
  expect(screen.getAllByText("unchecked")).toHaveLength(2);
  expect(screen.getByText("No node can check this instance")).toBeDefined();
  expect(screen.queryByText("passing")).toBeNull();
});
