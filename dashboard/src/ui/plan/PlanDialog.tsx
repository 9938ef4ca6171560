import type { ReactNode } from "react";
import { transferOperation, type PlanRequest, type Transfer } from "./api";
import { PlanModal } from "./PlanModal";

/** Previews an import, copy, promotion or rollback, and then applies that plan. */
export function PlanDialog({
  request,
  isReady = true,
  ...others
}: {
  title: string;
  /** The label of the button that publishes. By default it counts the items. */
  action?: string;
  /** Undefined while the form is incomplete. */
  request: PlanRequest | undefined;
  /** False disables the button. */
  isReady?: boolean;
  /** Shown above the plan. */
  notes?: (transfer: Transfer) => ReactNode;
  /** Ways to avoid a harm, by its name. */
  remedies?: Readonly<Record<string, ReactNode>>;
  /** The form fields. */
  children?: ReactNode;
  onApplied?: () => Promise<void>;
  onClose: () => void;
}) {
  return (
    <PlanModal
      {...others}
      namespace={request?.path.namespace ?? ""}
      operation={request && transferOperation(request)}
      canaries={request?.route.includes("/rollback") ? "none" : "steps"}
      isReady={() => isReady}
    />
  );
}
