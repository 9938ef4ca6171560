import { useQuery } from "@tanstack/react-query";
import { get } from "../api/http";
import { pollEvery } from "../api/queries";

const CHANGES_MAX = 8;
const POLL_MILLIS = 5_000;

/** Polls the server's list of problems. Many depend on the time or on a member, and cause no event. */
export function useProblems() {
  return useQuery({
    queryKey: ["overview", "problems"],
    queryFn: ({ signal }) => get("problems", { signal }),
    refetchInterval: pollEvery(POLL_MILLIS),
    staleTime: 0,
  });
}

export function useLastChanges() {
  return useQuery({
    queryKey: ["overview", "changes"],
    queryFn: async ({ signal }) => {
      const page = await get("changes", { query: { limit: CHANGES_MAX }, signal });
      return page.changes;
    },
    meta: { watches: ["/history"] },
  });
}
