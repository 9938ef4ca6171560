import { Button } from "@patternfly/react-core";
import { useState } from "react";
import { FormDialog } from "../../ui/FormDialog";
import type { ConfigSelection } from "./api";
import { SelectionFields } from "./SelectionFields";

/** Asks for another configuration to compare: several profiles, client labels or another application. */
export function AddColumn({
  namespace,
  app,
  onAdd,
}: {
  namespace: string;
  app: string;
  onAdd: (column: ConfigSelection) => void;
}) {
  const [selection, setSelection] = useState<ConfigSelection>();
  const close = () => setSelection(undefined);
  return (
    <>
      <Button
        variant="link"
        isInline
        onClick={() => setSelection({ app, profile: "", labels: "" })}
      >
        Add column
      </Button>
      {selection && (
        <FormDialog
          title="Add column"
          description="Shows the values that a client with these profiles and labels gets."
          action="Add"
          isReady={selection.app !== ""}
          onSubmit={() => {
            close();
            onAdd(selection);
          }}
          onClose={close}
        >
          <SelectionFields
            groupLabel="Column"
            namespace={namespace}
            selection={selection}
            onChange={(field, value) => setSelection({ ...selection, [field]: value })}
          />
        </FormDialog>
      )}
    </>
  );
}
