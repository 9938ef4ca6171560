import type { UseQueryResult } from "@tanstack/react-query";
import { formatList } from "../ui/numbers";
import type { Alert } from "./alerts";

/** The queries behind a panel's alerts, keyed by a plural noun such as "zones". */
export type AlertSources = Readonly<Record<string, Pick<UseQueryResult, "isLoading" | "error">>>;

/** Returns the names of the sources that are still loading. */
export function loadingSources(sources: AlertSources): string[] {
  return Object.keys(sources).filter((name) => sources[name]?.isLoading);
}

/** Returns an alert if any source failed to load or refresh, since its alerts would be missing. */
export function failedSourceAlerts(sources: AlertSources): Alert[] {
  const failed = Object.entries(sources).filter(([, { error }]) => error !== null);
  const [first] = failed;
  if (first === undefined) return [];
  const names = formatList(failed.map(([name]) => name));
  return [
    {
      severity: "warning",
      title: `Failed to load ${names}`,
      advice: `Alerts may be missing. ${first[1].error?.message ?? ""}`,
    },
  ];
}
