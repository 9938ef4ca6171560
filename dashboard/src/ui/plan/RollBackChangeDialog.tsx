import { PlanDialog } from "./PlanDialog";

/** Previews and undoes everything that one revision published. */
export function RollBackChangeDialog({
  namespace,
  revision,
  subject = `revision ${revision}`,
  onClose,
}: {
  namespace: string;
  revision: number;
  /** Names the change in the title. */
  subject?: string;
  onClose: () => void;
}) {
  return (
    <PlanDialog
      title={`Roll back ${subject}`}
      action="Roll back"
      request={{
        route: "namespaces/{namespace}/rollback",
        path: { namespace },
        query: { revision },
      }}
      onClose={onClose}
    />
  );
}
