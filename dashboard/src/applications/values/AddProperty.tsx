import { Button, FormGroup, FormSelect, FormSelectOption, TextInput } from "@patternfly/react-core";
import { useState } from "react";
import { FormDialog } from "../../ui/FormDialog";

/** Asks for a new key and the column to set it in. */
export function AddProperty({
  columns,
  onAdd,
}: {
  columns: readonly string[];
  onAdd: (key: string, column: string) => void;
}) {
  const [draft, setDraft] = useState<{ key: string; column: string }>();
  const close = () => setDraft(undefined);
  return (
    <>
      <Button variant="secondary" onClick={() => setDraft({ key: "", column: columns[0] ?? "" })}>
        Add property
      </Button>
      {draft && (
        <FormDialog
          title="Add property"
          action="Next"
          isReady={draft.key.trim() !== ""}
          onSubmit={() => {
            close();
            onAdd(draft.key.trim(), draft.column);
          }}
          onClose={close}
        >
          <FormGroup label="Key" fieldId="property-key">
            <TextInput
              id="property-key"
              placeholder="db.pool.size"
              value={draft.key}
              onChange={(_, key) => setDraft({ ...draft, key })}
            />
          </FormGroup>
          <FormGroup label="Profile" fieldId="property-column">
            <FormSelect
              id="property-column"
              value={draft.column}
              onChange={(_, column) => setDraft({ ...draft, column })}
            >
              {columns.map((title) => (
                <FormSelectOption key={title} value={title} label={title} />
              ))}
            </FormSelect>
          </FormGroup>
        </FormDialog>
      )}
    </>
  );
}
