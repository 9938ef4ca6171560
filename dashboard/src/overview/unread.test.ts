import { expect, test } from "vitest";
import { ApiProblem } from "../api/http";
import { headline } from "./alerts";
import { awaitedOf, ofUnread } from "./unread";

const READ = { isLoading: false, error: null };
const LOADING = { isLoading: true, error: null };
const FAILED = { isLoading: false, error: new ApiProblem(503, "", "No leader") };

test("nothing is well before all that it depends on was read", () => {
  expect(headline([], awaitedOf({ services: READ, zones: READ }))).toBe("no alerts");
  expect(headline([], awaitedOf({ services: LOADING, zones: READ, hosts: LOADING }))).toBe(
    "checking services and hosts…",
  );
});

test("what could not be read, or not again, is an alert", () => {
  const asked = { services: FAILED, zones: FAILED, hosts: READ };
  expect(awaitedOf(asked)).toEqual([]);
  const [alert, ...others] = ofUnread(asked);
  expect(others).toEqual([]);
  expect(alert).toMatchObject({
    severity: "warning",
    title: "Failed to load services and zones",
  });
  expect(alert?.next).toContain("No leader");
  expect(ofUnread({ hosts: READ, zones: LOADING })).toEqual([]);
});
