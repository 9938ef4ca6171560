import { useQuery } from "@tanstack/react-query";
import { call, get, type Schemas } from "./http";

/** The current user, their grants, and the node's authentication mode. */
export type Caller = Schemas["CallerInfo"];

export const ME = "me";

/** The user's grants are polled, because only administrators receive events for role changes. */
const POLL_MILLIS = 30_000;

export function useMe() {
  return useQuery({
    queryKey: [ME],
    queryFn: ({ signal }) => get("access/me", { signal }),
    refetchInterval: ({ state }) => state.error?.status !== 401 && POLL_MILLIS,
  });
}

/** Whether the user is known to have no permission at all, so that even watching is denied. */
export function hasNoGrants(me: Caller | undefined): boolean {
  return me?.grants.length === 0;
}

/** Whether the server has authenticated the user, and so records their name itself. */
export function useSignedIn(): boolean {
  const me = useMe().data;
  return me !== undefined && me.kind !== "anyone";
}

/** Signs in with a token, or a username and password. The server sets an HttpOnly cookie. */
export function signIn(body: Schemas["SignIn"]) {
  return call("POST", "access/session", { body });
}

/** Short, because the user is about to leave the computer. */
const SIGN_OUT_TIMEOUT_MILLIS = 10_000;

export function signOut() {
  return call("DELETE", "access/session", { timeoutMillis: SIGN_OUT_TIMEOUT_MILLIS });
}
