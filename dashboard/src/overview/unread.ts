import type { UseQueryResult } from "@tanstack/react-query";
import { listed } from "../ui/numbers";
import type { Alert } from "./alerts";

/** The queries behind a panel's alerts, keyed by a plural noun such as "zones". */
export type Asked = Readonly<Record<string, Pick<UseQueryResult, "isLoading" | "error">>>;

/** Returns the names of the sources that are still loading. */
export function awaitedOf(asked: Asked): string[] {
  return Object.keys(asked).filter((name) => asked[name]?.isLoading);
}

/** Returns an alert if any source failed to load or refresh, since its alerts would be missing. */
export function ofUnread(asked: Asked): Alert[] {
  const unread = Object.entries(asked).filter(([, { error }]) => error !== null);
  const [first] = unread;
  if (first === undefined) return [];
  const names = listed(unread.map(([name]) => name));
  return [
    {
      severity: "warning",
      title: `Failed to load ${names}`,
      next: `Alerts may be missing. ${first[1].error?.message ?? ""}`,
    },
  ];
}
