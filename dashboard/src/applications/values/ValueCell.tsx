import { Button, Label } from "@patternfly/react-core";
import PencilAltIcon from "@patternfly/react-icons/dist/esm/icons/pencil-alt-icon";
import UndoIcon from "@patternfly/react-icons/dist/esm/icons/undo-icon";
import { PENDING } from "../../ui/pending/store";
import type { ValueColumn } from "./api";
import type { Cell } from "./matrix";
import type { PendingValue } from "./pendingValues";
import { PropertyValue } from "./PropertyValue";
import { SourceLink } from "./SourceLink";
import { Withheld } from "./Withheld";

/** A value above its origin, or a pending or canary value above the published one. */
export function ValueCell({
  name,
  column: { namespace, title, unresolved, canary, ignored },
  cell: { property, differs, other },
  pending,
  onEdit,
}: {
  name: string;
  column: ValueColumn;
  cell: Cell;
  pending: PendingValue | undefined;
  /** Undefined if the user cannot edit the column. */
  onEdit: (() => void) | undefined;
}) {
  const edit = pending?.edit;
  return (
    <div className="application-cell">
      {pending ? (
        <>
          <div title={pending.text}>
            <span className="values-pending muster-mono">
              {pending.text === "" ? "empty" : (pending.text ?? "removed")}
            </span>
          </div>
          <small>
            pending, now <PropertyValue property={property} column={title} />
          </small>
        </>
      ) : canary?.has(name) ? (
        <>
          <div>
            <Label isCompact color="purple">
              canary
            </Label>{" "}
            <PropertyValue
              property={canary.get(name) ?? undefined}
              other={property}
              column={`the canary of ${title}`}
            />
          </div>
          <small>
            published: <PropertyValue property={property} column={title} />
          </small>
        </>
      ) : (
        <>
          <div className={differs ? "application-differs" : undefined}>
            <PropertyValue property={property} other={other} column={title} />
          </div>
          {property && (
            <small>
              {unresolved.some(({ key }) => key === name) && (
                <Label
                  isCompact
                  color="yellow"
                  title="Clients may resolve it from their environment"
                >
                  unresolved
                </Label>
              )}{" "}
              <SourceLink namespace={namespace} item={property.item} line={property.line} />
            </small>
          )}
        </>
      )}
      <Withheld configuration={{ ignored }} />
      <span className="application-cell-actions">
        {edit && (
          <Button
            variant="plain"
            size="sm"
            icon={<UndoIcon />}
            aria-label={`Undo ${name} for ${title}`}
            onClick={() => PENDING.undoValue(namespace, edit.cell)}
          />
        )}
        {onEdit && (
          <Button
            variant="plain"
            size="sm"
            icon={<PencilAltIcon />}
            aria-label={`Edit ${name} for ${title}`}
            onClick={onEdit}
          />
        )}
      </span>
    </div>
  );
}
