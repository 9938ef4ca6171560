import { QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { render, screen } from "@testing-library/react";
import { expect, test } from "vitest";
import { ME } from "../api/me";
import { Restarts } from "./Restarts";

function show(grant: string, state: string, pause: { paused?: string } = {}) {
  const client = new QueryClient({ defaultOptions: { queries: { staleTime: Infinity } } });
  client.setQueryData([ME], { grants: [{ verbs: ["publish"], on: `/namespaces/shop/${grant}` }] });
  const entry = {
    name: "cart",
    profiles: ["prod"],
    state,
    restarting: ["cart-1"],
    left: 2,
    updated: 1,
    available: 3,
    expected: 4,
    canContinue: state === "waiting" || state === "stopped",
    why: "Its successor fails.",
  };
  const restarts = { ...pause, applications: [entry] };
  render(
    <QueryClientProvider client={client}>
      <Restarts
        namespace="shop"
        application={{ name: "cart", items: ["cart.yml", "cart-prod.yml"], restarts }}
      />
    </QueryClientProvider>,
  );
}

const texts = (role: string) => screen.queryAllByRole(role).map((each) => each.textContent);

test("the pause, the restarting process, the counts and the reason are shown", () => {
  show("configs", "paused", { paused: "restore" });
  expect(texts("status")).toEqual([
    "Paused in all of shop by a restore.",
    "1 updated, 3 available, 4 expected. Restarting cart-1. Its successor fails.",
  ]);
  expect(texts("button")).toEqual(["End the pause"]);
});

test.each([
  ["configs", "running", ["Pause all restarts"]],
  ["configs", "waiting", ["Continue restarts", "Pause all restarts"]],
  ["configs/cart*", "stopped", ["Continue restarts"]],
  ["configs/cart.yml", "stopped", []],
])("a publisher of %s has these actions while restarts are %s: %j", (grant, state, actions) => {
  show(grant, state);
  expect(texts("button")).toEqual(actions);
});
