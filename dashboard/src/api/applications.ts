import { queryOptions } from "@tanstack/react-query";
import { get, type Schemas } from "./http";
import { pollEvery } from "./queries";

export type ApplicationSummary = Schemas["Application"];

/** Statuses are polled, because the reports and heartbeats of a whole namespace never rest. */
const POLL_MILLIS = 15_000;

/** Returns the status to show. The API's is `rolling-out` also after a halt. */
export function statusOf({ status, halted }: Pick<ApplicationSummary, "status" | "halted">) {
  return halted && status === "rolling-out" ? "halted" : status;
}

/** The query of a namespace's applications with their statuses. */
export function applicationsQuery(namespace: string) {
  return queryOptions({
    queryKey: ["applications", "list", namespace],
    queryFn: ({ signal }) =>
      get("namespaces/{namespace}/applications", { path: { namespace }, signal }),
    select: (list) => ({
      ...list,
      applications: list.applications.map((each) => ({ ...each, status: statusOf(each) })),
    }),
    refetchInterval: pollEvery(POLL_MILLIS),
    meta: {
      watches: ["/config", "/muster/namespaces", "/muster/rollouts", "/muster/rejections"].map(
        (branch) => `${branch}/${namespace}`,
      ),
    },
  });
}
