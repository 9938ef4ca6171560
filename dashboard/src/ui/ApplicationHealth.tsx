import { Label } from "@patternfly/react-core";
import type { ApplicationSummary } from "../api/applications";
import { useProblems } from "../api/problems";
import { byStatus } from "./ConfigStatus";
import { formatNumber } from "./numbers";

/** An application, and whether the server lists a problem of its services that hurts now. */
export type RatedApplication = ApplicationSummary & { readonly isHurt: boolean };

/** Returns a function that rates a namespace's applications, and puts the worst first. */
export function useWorstFirst(namespace: string) {
  const hurt = new Set(
    useProblems()
      .data?.problems.filter(
        (each) => each.harm === "now" && each.scope === "service" && each.namespace === namespace,
      )
      .map(({ subject }) => subject),
  );
  return (applications: readonly ApplicationSummary[]): RatedApplication[] =>
    applications
      .map((each) => ({
        ...each,
        isHurt: hurt.has(each.name) || each.services.some(({ service }) => hurt.has(service)),
      }))
      .sort((one, other) => Number(other.isHurt) - Number(one.isHurt) || byStatus(one, other));
}

/** How many instances of an application's services are serving. Only all of them are green. */
export function ApplicationHealth({ services, isHurt }: RatedApplication) {
  const sum = (count: "serving" | "instances" | "missing") =>
    services.reduce((total, each) => total + each[count], 0);
  const [serving, instances] = [sum("serving"), sum("instances") + sum("missing")];
  if (instances === 0 && !isHurt) return null;
  return (
    <Label isCompact color={isHurt ? "red" : serving < instances ? "orange" : "green"}>
      {formatNumber(serving)}/{formatNumber(instances)}
      <span className="muster-wide"> serving</span>
    </Label>
  );
}
