import { Checkbox, FormSelect, FormSelectOption } from "@patternfly/react-core";
import type { ItemId } from "../../api/items";
import { useRequests, type Request } from "./api";
import { NEW_REQUEST } from "../../ui/changeRequests";

/** Adding a change creates a new version of the request, which resets its approvals. */
function labelOf({ number, message, approvals }: Request): string {
  return `${number} · ${message}${approvals.length > 0 ? " (resets approvals)" : ""}`;
}

/** Selects whether a change goes into a change request, and into which one. */
export function RequestPicker({
  id,
  isRequired,
  selected,
  onChoose,
}: {
  id: ItemId;
  /** Whether the namespace requires review. */
  isRequired: boolean;
  selected: number | undefined;
  onChoose: (number: number | undefined) => void;
}) {
  const requests = useRequests(id.namespace, true).data?.requests ?? [];
  const open = requests.filter(({ state, items }) => state === "open" && !items.includes(id.name));
  return (
    <div className="item-bar">
      {isRequired ? (
        <span>Review required. Add to:</span>
      ) : (
        <Checkbox
          id="item-request"
          label="Create a change request to review, group or schedule this change"
          isChecked={selected !== undefined}
          onChange={(_, checked) => onChoose(checked ? NEW_REQUEST : undefined)}
        />
      )}
      {selected !== undefined && (
        <FormSelect
          className="item-pick"
          aria-label="Change request"
          value={selected}
          onChange={(_, number) => onChoose(Number(number))}
        >
          <FormSelectOption value={NEW_REQUEST} label="New change request" />
          {open.map((request) => (
            <FormSelectOption
              key={request.number}
              value={request.number}
              label={labelOf(request)}
            />
          ))}
        </FormSelect>
      )}
    </div>
  );
}
