import { Label } from "@patternfly/react-core";
import { When } from "../../ui/time";
import type { Request } from "./api";

const COLOURS: Readonly<Record<string, "blue" | "green" | "purple" | "red">> = {
  open: "blue",
  scheduled: "purple",
  published: "green",
  rejected: "red",
};

/** The status labels of a change request. */
export function RequestState({ request }: { request: Request }) {
  return (
    <>
      <Label isCompact color={COLOURS[request.state] ?? "grey"}>
        {request.state}
      </Label>{" "}
      {request.state === "open" && request.missed !== undefined && (
        <Label isCompact color="red">
          schedule missed
        </Label>
      )}
      {request.state === "scheduled" && request.at !== undefined && <When at={request.at} />}
    </>
  );
}
