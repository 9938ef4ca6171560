import { expect, test } from "vitest";
import { matchClients } from "./clients";

const instance = { id: "cart-1", address: "10.0.0.1", metadata: {} };
const registeredBy = { protocol: "eureka", address: "10.0.0.9" };

test.each([
  ["id", instance, ["cart@10.0.0.1", "cart-1"], "cart-1"],
  ["metadata", { ...instance, metadata: { "muster.client": "c" } }, ["cart-1", "c"], "c"],
  ["Spring's name", instance, ["consul@10.0.0.1", "Cart@10.0.0.1"], "Cart@10.0.0.1"],
  ["Consul's name", instance, ["consul@10.0.0.2", "consul@10.0.0.1"], "consul@10.0.0.1"],
  ["the registration's source", { ...instance, registeredBy }, ["cart@10.0.0.9"], "cart@10.0.0.9"],
  [
    "its own address first",
    { ...instance, registeredBy },
    ["cart@10.0.0.9", "cart@10.0.0.1"],
    "cart@10.0.0.1",
  ],
  ["nothing of another application", instance, ["payment@10.0.0.1"], undefined],
])("matches an instance by %s", (_, candidate, clients, expected) => {
  expect(matchClients("cart", [candidate], clients).get("cart-1")).toBe(expected);
});
