import { useQuery } from "@tanstack/react-query";
import { call, get, getAll, type Schemas } from "../api/http";

export type Token = Schemas["TokenInfo"];
export type User = Schemas["UserInfo"];
export type Role = Schemas["RoleInfo"];

const IDENTITIES_MAX = 10_000;

/** The verbs that a role can grant, with their descriptions. */
export const VERBS = [
  ["read", "Read and watch"],
  ["reveal", "Read secrets"],
  ["publish", "Change configuration"],
  ["approve", "Review other users' change requests"],
  ["register", "Register instances"],
  ["lock", "Use locks, elections and other coordination primitives"],
  ["write", "Write tree nodes, service settings and weights"],
  ["admin", "Manage namespaces, the cluster and access; force operations"],
] as const;

export function useTokens() {
  return useQuery({
    queryKey: ["access", "tokens"],
    queryFn: async ({ signal }) =>
      (await getAll("access/tokens", "tokens", { signal, max: IDENTITIES_MAX })).entries,
    meta: { watches: ["/muster/access/tokens"] },
  });
}

export function useUsers() {
  return useQuery({
    queryKey: ["access", "users"],
    queryFn: async ({ signal }) =>
      (await getAll("access/users", "users", { signal, max: IDENTITIES_MAX })).entries,
    meta: { watches: ["/muster/access/users"] },
  });
}

export async function createToken(body: Schemas["TokenBody"]) {
  return (await call("POST", "access/tokens", { body })).data;
}

export function deleteToken(name: string, ifRevision: number) {
  return call("DELETE", "access/tokens/{token}", { path: { token: name }, ifRevision });
}

export function getUser(name: string) {
  return get("access/users/{user}", { path: { user: name } });
}

/** Creates the user if `revision` is 0. Otherwise updates the user if still at that revision. */
export async function saveUser(name: string, revision: number, body: Schemas["UserBody"]) {
  return (
    await call("PUT", "access/users/{user}", { path: { user: name }, body, ifRevision: revision })
  ).data;
}

export function deleteUser(name: string, ifRevision: number) {
  return call("DELETE", "access/users/{user}", { path: { user: name }, ifRevision });
}

export function changePassword(body: Schemas["PasswordBody"]) {
  return call("PUT", "access/password", { body });
}

export function getRole(name: string) {
  return get("access/roles/{role}", { path: { role: name } });
}

/** Creates the role if `revision` is 0. Otherwise updates it if it is still at that revision. */
export function saveRole(name: string, revision: number, body: Schemas["RoleBody"]) {
  return call("PUT", "access/roles/{role}", { path: { role: name }, body, ifRevision: revision });
}

export function deleteRole(name: string, ifRevision: number) {
  return call("DELETE", "access/roles/{role}", { path: { role: name }, ifRevision });
}

/** Checks a permission for a token or user, or for the current user if both are empty. */
export function useDecision(token: string, user: string, verb: string, on: string) {
  return useQuery({
    queryKey: ["access", "can", token, user, verb, on],
    queryFn: ({ signal }) => get("access/can", { query: { token, user, verb, on }, signal }),
    enabled: on.startsWith("/"),
    meta: { watches: ["/muster/access"] },
  });
}
