import { FormGroup, TextInput } from "@patternfly/react-core";
import { useState } from "react";
import { useNavigate } from "react-router";
import { Hint } from "../ui/Hint";
import type { PlanRequest } from "../ui/plan/api";
import { PlanDialog } from "../ui/plan/PlanDialog";
import { useDebounced } from "../ui/useDebounced";
import { validateName } from "./names";

const DEBOUNCE_MILLIS = 400;

/** Previews and publishes the rename of an item or a folder, and then goes to its new page. */
export function RenameDialog({
  namespace,
  name,
  addressOf,
  onClose,
}: {
  namespace: string;
  name: string;
  /** Returns the page URL of the item or folder with a name. */
  addressOf: (namespace: string, name: string) => string;
  onClose: () => void;
}) {
  const [typed, setTyped] = useState(name);
  const to = useDebounced(typed, DEBOUNCE_MILLIS);
  const navigate = useNavigate();
  const error = validateName(typed);
  const request: PlanRequest | undefined =
    to === name || to === "" || validateName(to) !== ""
      ? undefined
      : {
          route: "namespaces/{namespace}/rename/{item}",
          path: { namespace, item: name },
          query: { to },
        };
  return (
    <PlanDialog
      title={`Rename ${name}`}
      action="Rename"
      request={request}
      isReady={to === typed}
      onApplied={async () => navigate(addressOf(namespace, to))}
      onClose={onClose}
    >
      <FormGroup label="New name" fieldId="rename-to" className="plan-full-width">
        <TextInput
          id="rename-to"
          autoFocus
          autoComplete="off"
          spellCheck={false}
          value={typed}
          validated={error === "" ? "default" : "error"}
          onChange={(_, value) => setTyped(value)}
        />
        <Hint variant={error === "" ? "default" : "error"}>
          {error || "Use slashes for folders. The type, metadata and secrecy stay as they are."}
        </Hint>
      </FormGroup>
    </PlanDialog>
  );
}
