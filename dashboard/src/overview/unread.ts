import type { UseQueryResult } from "@tanstack/react-query";
import { listed } from "../ui/numbers";
import type { Alert } from "./alerts";

/** What the overview asks for, by what it is about, in the plural. */
export type Asked = Readonly<Record<string, Pick<UseQueryResult, "isLoading" | "error">>>;

/** What nothing is known of yet. */
export function awaitedOf(asked: Asked): string[] {
  return Object.keys(asked).filter((name) => asked[name]?.isLoading);
}

/** What could not be read, or not again, is an alert: nobody knows what is wrong there. */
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
