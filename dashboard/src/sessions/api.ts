import { useQuery } from "@tanstack/react-query";
import { call, get, getAll, type Schemas } from "../api/http";
import { pollEvery } from "../api/queries";

export type Session = Schemas["SessionSummary"];
export type SessionDetail = Schemas["SessionDetail"];

const SESSIONS_MAX = 50_000;
const POLL_MILLIS = 5_000;
/** The polling interval grows with the number of sessions. */
const MILLIS_PER_SESSION = 5;

/** Sessions are not in the tree, so they are polled. */
export function useSessions() {
  return useQuery({
    queryKey: ["sessions"],
    queryFn: ({ signal }) => getAll("sessions", "sessions", { signal, max: SESSIONS_MAX }),
    refetchInterval: (query) =>
      pollEvery(
        Math.max(POLL_MILLIS, (query.state.data?.entries.length ?? 0) * MILLIS_PER_SESSION),
      )(query),
    staleTime: POLL_MILLIS,
  });
}

export function useSession(id: string) {
  return useQuery({
    queryKey: ["sessions", id],
    queryFn: ({ signal }) => get("sessions/{id}", { path: { id }, signal }),
    refetchInterval: pollEvery(POLL_MILLIS),
    staleTime: 0,
  });
}

/** Ends a session without its secret. */
export function endSession(id: string, author: string, message: string) {
  return call("DELETE", "sessions/{id}", { path: { id }, query: { force: true, author, message } });
}
