import { expect, test } from "vitest";
import { namespaceOf } from "./navigation";

test("extracts the namespace from a URL, even a malformed one", () => {
  expect(namespaceOf("/ns/caf%C3%A9/configs")).toBe("café");
  expect(namespaceOf("/ns/caf%C3/configs")).toBe("caf%C3");
});
