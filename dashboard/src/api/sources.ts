import { queryOptions } from "@tanstack/react-query";
import { ApiProblem, get, type Schemas } from "./http";

export type Source = Schemas["GitSource"];

/** The query of a namespace's Git source. Its data is null if the namespace has none. */
export function sourceQuery(namespace: string) {
  return queryOptions<Source | null>({
    queryKey: ["source", namespace],
    queryFn: async ({ signal }) => {
      try {
        return await get("namespaces/{namespace}/source", { path: { namespace }, signal });
      } catch (problem) {
        if (problem instanceof ApiProblem && problem.code === "unknown-source") return null;
        throw problem;
      }
    },
  });
}
