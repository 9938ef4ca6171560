import { useQuery } from "@tanstack/react-query";
import { get } from "./http";
import { pollEvery } from "./queries";

const POLL_MILLIS = 5_000;

/** Polls the server's list of problems. Many depend on the time or on a member, and cause no event. */
export function useProblems() {
  return useQuery({
    queryKey: ["problems"],
    queryFn: ({ signal }) => get("problems", { signal }),
    refetchInterval: pollEvery(POLL_MILLIS),
    staleTime: 0,
  });
}

/** Returns whether the server lists a problem of this kind, with this subject if one is given. */
export function useHasProblem(kind: string, subject?: string): boolean {
  const problems = useProblems().data?.problems ?? [];
  return problems.some((each) => each.kind === kind && (subject ?? each.subject) === each.subject);
}
