import { Label } from "@patternfly/react-core";
import { RelativeTime } from "../../ui/time";
import type { Request } from "./api";

const COLORS: Readonly<Record<string, "blue" | "green" | "purple" | "red">> = {
  open: "blue",
  scheduled: "purple",
  published: "green",
  rejected: "red",
};

/** The status labels of a change request. */
export function RequestState({ request }: { request: Request }) {
  return (
    <>
      <Label isCompact color={COLORS[request.state] ?? "grey"}>
        {request.state}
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
