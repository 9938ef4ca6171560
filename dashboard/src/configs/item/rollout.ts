import { queryOptions, useQuery, useQueryClient } from "@tanstack/react-query";
import { ApiProblem, call, get, type RequestOptions, type Schemas } from "../../api/http";
import { AUTHOR } from "../../ui/stored";
import { showWarnings } from "../../ui/warnings";
import { itemPath, segmentOf, type ItemId } from "../../api/items";
import { encode } from "./content";
import type { Draft } from "./drafts";

export type Rollout = Schemas["RolloutDetail"];

/** The maximum number of failed clients to list. */
const FAILURES_MAX = 20;

/** Selects the clients that receive a canary. `by` is the name of the API parameter. */
export interface CanaryTarget {
  readonly by: "steps" | "where" | "clients" | "addresses" | "count";
  readonly value: string;
  /** A label selector that restricts the steps to matching clients; "" for all clients. */
  readonly where: string;
  /** The service whose canary instances must stay healthy. */
  readonly service?: string;
}

/** A validation error for one field of a canary target. */
export interface FieldError {
  readonly field: "value" | "where" | "service";
  readonly why: string;
}

/** Maps an error response to a field of the canary target. Returns undefined for other errors. */
export function fieldErrorOf(problem: unknown, { by }: CanaryTarget): FieldError | undefined {
  if (!(problem instanceof ApiProblem)) return undefined;
  const { parameter, field, limit } = problem.body;
  // The path looks like `where`, `changes[0].rollout.where` or `rollout.where`.
  const path = [parameter, field, limit].find((name) => typeof name === "string") ?? "";
  const name = path.slice(path.lastIndexOf(".") + 1);
  if (name === "service") return { field: name, why: problem.message };
  if (name !== by && name !== "where" && !path.includes("rollout.")) return undefined;
  return {
    field: name === "where" && by !== "where" ? "where" : "value",
    why: problem.message,
  };
}

/** Converts a stepwise canary target to the rollout plan of a change request. */
export function planOf({ value, where, service }: CanaryTarget): Schemas["PlannedRollout"] {
  return { steps: value, ...(where.trim() !== "" && { where }), ...(service && { service }) };
}

/** The client in a targeting test. Unknown fields are empty. */
export interface TestClient {
  readonly client: string;
  /** Such as `zone=a,version=2`. */
  readonly labels: string;
  readonly address: string;
}

/** Returns the tree paths of an item's rollout and delivery reports. */
function watchesOf({ namespace, name }: ItemId) {
  return ["rollouts", "deliveries"].map(
    (branch) => `/muster/${branch}/${namespace}/${segmentOf(name)}`,
  );
}

function rolloutQuery(id: ItemId) {
  return queryOptions({
    queryKey: ["configs", "rollout", id.namespace, id.name],
    queryFn: async ({ signal }) => {
      try {
        return await get<Rollout>(itemPath("rollouts", id), { signal });
      } catch (problem) {
        if (problem instanceof ApiProblem && problem.status === 404) return null;
        throw problem;
      }
    },
    meta: { watches: watchesOf(id) },
  });
}

/** Fetches an item's rollout, or null if it has none. */
export function useRollout(id: ItemId) {
  return useQuery(rolloutQuery(id));
}

/** Checks whether a client would receive the canary. Disabled while all fields are empty. */
export function useTargeting(id: ItemId, client: TestClient) {
  return useQuery({
    queryKey: ["configs", "verdict", id.namespace, id.name, client],
    queryFn: async ({ signal }) => {
      const labels = client.labels.replace(/\s*,\s*/g, ",").trim();
      const query = { ...client, labels };
      const { given, why } = await get<Rollout>(itemPath("rollouts", id), { signal, query });
      return { given, why };
    },
    enabled: Object.values(client).some((value) => value !== ""),
    meta: { watches: watchesOf(id) },
  });
}

/** Lists some of the clients that failed to apply the canary, with their errors. */
export function useFailures(id: ItemId, { failed, rollout }: Rollout) {
  return useQuery({
    queryKey: ["configs", "failures", id.namespace, id.name, failed, rollout.revision],
    queryFn: async ({ signal }) => {
      const { revision } = rollout;
      const query = { failed: true, revision, limit: FAILURES_MAX };
      const { reports } = await get<Schemas["ReportPage"]>(itemPath("reports", id), {
        signal,
        query,
      });
      // After a halt, clients are back on the published release, so the failure may be in an
      // earlier report.
      return reports.map((report) => ({
        client: report.client,
        failure: [report, ...report.earlier].find((each) => each.revision === revision)?.failure,
      }));
    },
    enabled: failed > 0,
  });
}

/** Returns the write operations on a rollout. */
export function useRolloutWrites(id: ItemId) {
  const client = useQueryClient();
  const write = async (method: "PUT" | "POST" | "DELETE", options: RequestOptions) => {
    const { data } = await call(method, itemPath("rollouts", id), options);
    showWarnings(data);
    await client.invalidateQueries({ queryKey: rolloutQuery(id).queryKey });
  };
  return {
    /** Starts a canary rollout of the draft. */
    begin: (draft: Draft, { by, value, where, service }: CanaryTarget) =>
      write("PUT", {
        query: {
          base: draft.base.revision,
          where,
          service,
          [by]: value,
          author: AUTHOR.get(),
          message: draft.message,
        },
        body: encode(draft.text, draft.base.lineBreak),
        headers: { "Content-Type": draft.contentType },
      }),
    change: (query: RequestOptions["query"]) =>
      write("POST", { query: { author: AUTHOR.get(), ...query } }),
    drop: () => write("DELETE", {}),
  };
}
