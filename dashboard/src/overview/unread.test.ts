import { expect, test } from "vitest";
import { ApiProblem } from "../api/http";
import { headline } from "./alerts";
import { awaitedOf, ofUnread } from "./unread";

const READ = { isLoading: false, error: null };
const LOADING = { isLoading: true, error: null };
const FAILED = { isLoading: false, error: new ApiProblem(503, "", "No leader") };

test("the headline names the sources that are still loading", () => {
  expect(headline([], awaitedOf({ services: READ, zones: READ }))).toBe("no alerts");
  expect(headline([], awaitedOf({ services: LOADING, zones: READ, hosts: LOADING }))).toBe(
    "checking services and hosts…",
  );
});

test("failed sources raise an alert", () => {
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
