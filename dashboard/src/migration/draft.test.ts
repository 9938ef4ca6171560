import { expect, test } from "vitest";
import { bodyOf, EMPTY_DRAFT, nameOf } from "./draft";

const filled = {
  ...EMPTY_DRAFT,
  url: " http://old ",
  services: "cart, pay*,",
  datacenter: "dc1",
  group: "SHOP",
  prefixes: "config/",
};
const common = { url: "http://old", direction: "both", services: ["cart", "pay*"] };

test("sends only the fields of the chosen type", () => {
  expect(bodyOf(filled, true)).toEqual({ ...common, type: "eureka" });
  expect(bodyOf({ ...filled, type: "nacos" }, false)).toEqual({
    ...common,
    type: "nacos",
    group: "SHOP",
  });
  expect(bodyOf({ ...filled, type: "consul" }, true)).toEqual({
    ...common,
    type: "consul",
    datacenter: "dc1",
    config: { prefixes: ["config/"] },
  });
});

test("sends a CA certificate only for HTTPS", () => {
  const draft = { ...EMPTY_DRAFT, caCertificate: "pem\n" };
  expect(bodyOf({ ...draft, url: "http://a" }, false).caCertificate).toBeUndefined();
  expect(bodyOf({ ...draft, url: "https://a, https://b" }, false)).toMatchObject({
    url: "https://a,https://b",
    caCertificate: "pem",
  });
});

test("names a bridge after its type by default", () => {
  expect(nameOf(EMPTY_DRAFT)).toBe("eureka");
  expect(nameOf({ ...EMPTY_DRAFT, name: " old " })).toBe("old");
});
