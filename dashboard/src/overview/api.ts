import { useQuery } from "@tanstack/react-query";
import { get } from "../api/http";

const CHANGES_MAX = 8;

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
