import { expect, test } from "vitest";
import { bodyOf, EMPTY_DRAFT, isComplete, nameOf } from "./draft";

const filled = {
  ...EMPTY_DRAFT,
  url: " http://old ",
  services: "cart, pay*,",
  datacenter: "dc1",
  group: "SHOP",
  prefixes: "config/",
  labelSelector: "team=shop",
  applications: "cart",
  followsConfig: true,
  secrets: true,
};
const common = { url: "http://old", direction: "both", services: ["cart", "pay*"] };

test("sends only the fields of the chosen type", () => {
  expect(bodyOf(filled)).toEqual({ ...common, type: "eureka" });
  expect(bodyOf({ ...filled, type: "nacos", followsConfig: false })).toEqual({
    ...common,
    type: "nacos",
    group: "SHOP",
  });
  expect(bodyOf({ ...filled, type: "consul" })).toEqual({
    ...common,
    type: "consul",
    datacenter: "dc1",
    config: { prefixes: ["config/"] },
  });
});

test("a region has a namespace and configuration", () => {
  expect(bodyOf({ ...filled, type: "muster", remoteNamespace: "shop " })).toEqual({
    ...common,
    type: "muster",
    remoteNamespace: "shop",
    config: { prefixes: ["config/"] },
  });
});

test("Kubernetes needs a namespace, but no URL or direction", () => {
  const draft = { ...filled, type: "kubernetes", url: "", remoteNamespace: "prod" };
  expect(bodyOf(draft)).toEqual({
    type: "kubernetes",
    services: ["cart", "pay*"],
    remoteNamespace: "prod",
    labelSelector: "team=shop",
    configMaps: false,
    secrets: true,
    applications: ["cart"],
  });
  expect(isComplete(draft)).toBe(true);
  expect(isComplete({ ...filled, type: "kubernetes" })).toBe(false);
  expect(isComplete({ ...draft, type: "muster" })).toBe(false);
});

test("sends a CA certificate only for HTTPS", () => {
  const draft = { ...EMPTY_DRAFT, caCertificate: "pem\n" };
  expect(bodyOf({ ...draft, url: "http://a" }).caCertificate).toBeUndefined();
  expect(bodyOf({ ...draft, url: "https://a, https://b" })).toMatchObject({
    url: "https://a,https://b",
    caCertificate: "pem",
  });
});

test("names a bridge after its type by default", () => {
  expect(nameOf(EMPTY_DRAFT)).toBe("eureka");
  expect(nameOf({ ...EMPTY_DRAFT, name: " old " })).toBe("old");
});
