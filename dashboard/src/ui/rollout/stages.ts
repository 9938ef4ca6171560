import type { Schemas } from "../../api/http";
import type { RolloutSummary } from "../../api/rollouts";

/** One stage on a change's way from the proposal to all clients. */
export interface Stage {
  readonly name: string;
  readonly status: "done" | "current" | "pending" | "warning" | "failed";
  readonly note?: string;
  /** When the stage was or will be reached. It is shown instead of the note. */
  readonly at?: string;
}

type Canary = Pick<RolloutSummary, "state" | "percent" | "next" | "nextAt">;

const STOPPED: Readonly<Record<string, Stage["status"]>> = { paused: "warning", halted: "failed" };

/**
 * Lists the stages of a change request.
 *
 * @param steps the planned canary steps, such as `5:10m,100`; undefined if there is no canary
 * @param canary the rollout, while there is one
 */
export function stagesOf(
  request: Pick<Schemas["RequestSummary"], "state" | "outcome" | "approvals" | "created" | "at">,
  steps: string | undefined,
  canary: Canary | undefined,
): Stage[] {
  const { state, outcome, approvals, created, at } = request;
  const proposed: Stage = { name: "Proposed", status: "done", at: created };
  if (state === "rejected" || state === "withdrawn") {
    return [proposed, { name: state === "rejected" ? "Rejected" : "Withdrawn", status: "failed" }];
  }
  const stages = [proposed];
  if (state === "open") stages.push({ name: "In review", status: "current" });
  else if (approvals.length > 0) {
    stages.push({ name: "Approved", status: "done", at: approvals.at(-1)?.at });
  }
  if (state === "scheduled") stages.push({ name: "Scheduled", status: "current", at });

  // A finished rollout may have been promoted or aborted at any step, so it is one stage.
  switch (outcome) {
    case "aborted":
      return [...stages, { name: "Canary", status: "failed", note: "Aborted" }];
    case "rolled-back":
      return [
        ...stages,
        { name: "Published", status: "done" },
        { name: "Rolled back", status: "failed" },
      ];
    case "untried":
      stages.push({ name: "Canary", status: "warning", note: "Not tried by all" });
      break;
    case "promoted":
      stages.push({ name: "Canary", status: "done" });
      break;
    default:
      if (steps !== undefined) stages.push(...canaryStages(steps, canary));
  }
  const isPublished = state === "published" && outcome !== "rolling-out";
  return [...stages, lastStage(isPublished, canary)];
}

/** Lists the stages of a rollout that is under way. */
export function rolloutStages(rollout: RolloutSummary): Stage[] {
  return [...canaryStages(rollout.steps ?? "100", rollout), lastStage(false, rollout)];
}

function lastStage(isPublished: boolean, canary: Canary | undefined): Stage {
  return {
    name: "All clients",
    status: isPublished ? "done" : "pending",
    at: canary?.next === 100 ? canary.nextAt : undefined,
  };
}

function canaryStages(steps: string, canary: Canary | undefined): Stage[] {
  const durations = new Map(
    steps.split(",").map((step) => {
      const [percent, duration] = step.split(":");
      return [Number(percent), duration];
    }),
  );
  // The server adds a step to a canary that no client has tried, and a user can set any percentage.
  const percents = new Set([...durations.keys(), ...(canary ? [canary.percent] : [])]);
  return [...percents]
    .filter((percent) => percent < 100 || percent === canary?.percent)
    .sort((one, other) => one - other)
    .map((percent): Stage => {
      // A canary without a percentage has clients that were selected by name or address.
      const name = percent > 0 ? `Canary ${percent}%` : "Selected clients";
      const duration = durations.get(percent);
      const note = duration && `for ${duration}`;
      if (canary === undefined) return { name, status: "pending", note };
      if (percent < canary.percent) return { name, status: "done", note };
      if (percent === canary.percent) {
        return { name, status: STOPPED[canary.state] ?? "current", note };
      }
      return percent === canary.next
        ? { name, status: "pending", at: canary.nextAt }
        : { name, status: "pending", note };
    });
}
