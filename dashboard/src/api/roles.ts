import { useQuery } from "@tanstack/react-query";
import { get } from "./http";

export function useRoles() {
  return useQuery({
    queryKey: ["access", "roles"],
    queryFn: async ({ signal }) => (await get("access/roles", { signal })).roles,
    meta: { watches: ["/muster/access/roles"] },
  });
}
