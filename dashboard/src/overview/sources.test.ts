import { expect, test } from "vitest";
import { ApiProblem } from "../api/http";
import { headline } from "./alerts";
import { loadingSources, failedSourceAlerts } from "./sources";

const LOADED = { isLoading: false, error: null };
const LOADING = { isLoading: true, error: null };
const FAILED = { isLoading: false, error: new ApiProblem(503, "", "No leader") };

test("the headline names the sources that are still loading", () => {
  expect(headline([], loadingSources({ services: LOADED, zones: LOADED }))).toBe("no alerts");
  expect(headline([], loadingSources({ services: LOADING, zones: LOADED, hosts: LOADING }))).toBe(
    "checking services and hosts…",
  );
});

test("failed sources raise an alert", () => {
  const sources = { services: FAILED, zones: FAILED, hosts: LOADED };
  expect(loadingSources(sources)).toEqual([]);
  const [alert, ...others] = failedSourceAlerts(sources);
  expect(others).toEqual([]);
  expect(alert).toMatchObject({
    severity: "warning",
    title: "Failed to load services and zones",
  });
  expect(alert?.advice).toContain("No leader");
  expect(failedSourceAlerts({ hosts: LOADED, zones: LOADING })).toEqual([]);
});
