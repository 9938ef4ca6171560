import { Button } from "@patternfly/react-core";

/** The Edit and Delete buttons of a table row. */
export function RowActions({
  name,
  onEdit,
  onDelete,
}: {
  name: string;
  onEdit: () => void;
  onDelete: () => void;
}) {
  return (
    <span className="muster-actions">
      <Button variant="link" isInline aria-label={`Edit ${name}`} onClick={onEdit}>
        Edit
      </Button>
      <Button variant="link" isInline isDanger aria-label={`Delete ${name}`} onClick={onDelete}>
        Delete
      </Button>
    </span>
  );
}
