import { Alert } from "@patternfly/react-core";
import type { Schemas } from "../../api/http";
import { formatCount } from "../numbers";
import { AffectedApplications } from "./AffectedApplications";
import "./plan.css";
import { PlannedItems, type PlannedItem } from "./PlannedItems";

/** What an import, copy, promotion, rollback or change request would do. */
export interface Plan {
  readonly namespace: string;
  readonly items: readonly PlannedItem[];
  readonly blockers: readonly { readonly detail: string; readonly item?: string }[];
  readonly warnings: readonly string[];
  readonly applications: readonly Schemas["ApplicationChange"][];
  readonly applicationsTruncated: boolean;
}

/** Shows what blocks a plan, how it changes each item and which applications it affects. */
export function PlanView({ plan }: { plan: Plan }) {
  const { namespace, items, blockers, warnings, applications, applicationsTruncated } = plan;
  return (
    <div className="plan-stack">
      {blockers.length > 0 && (
        <Alert
          isInline
          variant="danger"
          component="p"
          title={formatCount(blockers.length, "blocker")}
        >
          <ul className="plan-messages" aria-label="Blockers" tabIndex={0}>
            {blockers.map(({ item, detail }, index) => (
              <li key={index}>
                {item !== undefined && <code>{item}</code>} {detail}
              </li>
            ))}
          </ul>
        </Alert>
      )}
      {warnings.length > 0 && (
        <Alert isInline variant="warning" component="p" title="Review before you continue">
          <ul className="plan-messages" aria-label="Warnings" tabIndex={0}>
            {warnings.map((warning) => (
              <li key={warning}>{warning}</li>
            ))}
          </ul>
        </Alert>
      )}
      <PlannedItems namespace={namespace} items={items} />
      <AffectedApplications
        namespace={namespace}
        applications={applications}
        isTruncated={applicationsTruncated}
      />
    </div>
  );
}
