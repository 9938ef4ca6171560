import { FormGroup, TextInput } from "@patternfly/react-core";
import { useState, type FocusEvent } from "react";
import { useNavigate } from "react-router";
import { itemAddress } from "../ui/addresses";
import { FormDialog } from "../ui/FormDialog";
import { Hint } from "../ui/Hint";
import { validateName, prefixOf } from "./names";
import { useCanPublish } from "./permissions";

/** Asks for the name of a new item and opens its editor. */
export function NewItem({
  namespace,
  folder,
  onClose,
}: {
  namespace: string;
  folder: string;
  onClose: () => void;
}) {
  const [name, setName] = useState(prefixOf(folder));
  const navigate = useNavigate();
  const typed = name !== prefixOf(folder);
  const denied = useCanPublish({ namespace, name })
    ? ""
    : "You do not have permission to publish this item.";
  const validationError = typed ? validateName(name) || denied : "";
  return (
    <FormDialog
      title="New item"
      action="Continue"
      isReady={typed && name !== "" && validationError === ""}
      onSubmit={() => void navigate(`${itemAddress(namespace, name)}?new=true`)}
      onClose={onClose}
    >
      <FormGroup label="Name" fieldId="new-item">
        <TextInput
          id="new-item"
          autoFocus
          onFocus={({ currentTarget }: FocusEvent<HTMLInputElement>) =>
            currentTarget.setSelectionRange(name.length, name.length)
          }
          autoComplete="off"
          spellCheck={false}
          placeholder="checkout/application.yaml"
          value={name}
          validated={validationError === "" ? "default" : "error"}
          onChange={(_, value) => setName(value)}
        />
        <Hint variant={validationError === "" ? "default" : "error"}>
          {validationError || "Use slashes for folders. The file extension sets the format."}
        </Hint>
      </FormGroup>
    </FormDialog>
  );
}
