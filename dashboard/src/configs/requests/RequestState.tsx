import { Label, type LabelProps } from "@patternfly/react-core";
import { RelativeTime } from "../../ui/time";
import type { RolloutSummary } from "../../api/rollouts";
import type { Request } from "./api";

const COLORS: Readonly<Record<string, LabelProps["color"]>> = {
  open: "blue",
  scheduled: "purple",
  "rolling out": "blue",
  paused: "orange",
  halted: "red",
  published: "green",
  "published untried": "orange",
  rejected: "red",
};

/** The server calls a request `published` once its canary starts, so the outcome takes priority. */
function stateOf({ state, outcome }: Request, rollout: RolloutSummary | undefined): string {
  switch (outcome) {
    case "rolling-out":
      return rollout === undefined || rollout.state === "running" ? "rolling out" : rollout.state;
    case "untried":
      return "published untried";
    case "aborted":
    case "rolled-back":
      return outcome.replace("-", " ");
    default:
      return state;
  }
}

/** The status labels of a change request. */
export function RequestState({
  request,
  rollout,
}: {
  request: Request;
  rollout: RolloutSummary | undefined;
}) {
  const state = stateOf(request, rollout);
  return (
    <>
      <Label isCompact color={COLORS[state] ?? "grey"}>
        {state}
      </Label>{" "}
      {request.state === "open" && request.missed !== undefined && (
        <Label isCompact color="red">
          schedule missed
        </Label>
      )}
      {request.state === "scheduled" && request.at !== undefined && (
        <RelativeTime at={request.at} />
      )}
    </>
  );
}
