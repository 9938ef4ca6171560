import { expect, test, vi } from "vitest";
import type { Schemas } from "../../api/http";
import { withReveals } from "./masking";

function configuration(value: string) {
  return {
    layers: [{ item: "db.yaml", secret: true }],
    properties: [{ key: "password", value, item: "db.yaml", line: 1, overrides: [], secret: true }],
  } as unknown as Schemas["Configuration"];
}

test("a secret is fetched only when it is revealed", async () => {
  const fetchWhole = vi.fn(() => Promise.resolve(configuration("hunter2")));
  const [password] = withReveals(configuration("masked:1"), fetchWhole).properties;
  expect(fetchWhole).not.toHaveBeenCalled();
  expect(await password?.reveal?.()).toBe("hunter2");
  expect(fetchWhole).toHaveBeenCalledOnce();
});
