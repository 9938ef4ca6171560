import { expect, test } from "vitest";
import { idsOf, instanceFilter, type Event } from "./history";

const instances: Event["instances"] = {
  "checkout-1": "10.0.0.1:80",
  "checkout-10": "10.0.0.10:80",
  "checkout-1-old": "10.0.0.3:80",
  "checkout-20": "10.0.0.20:80",
};
const event = { instances } as Event;

test.each([
  [" Checkout-1", ["checkout-1"]],
  ["checkout-2", []],
  ["10.0.0.1", ["checkout-1"]],
  ["old", ["checkout-1-old"]],
  ["checkout", Object.keys(instances)],
  ["", Object.keys(instances)],
])("the search for %j finds %j", (search, ids) => {
  expect(idsOf(event, instanceFilter([event], search))).toEqual(ids);
});
