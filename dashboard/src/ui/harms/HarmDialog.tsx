import { FormDialog } from "../FormDialog";
import type { CheckedWrite } from "./useCheckedWrite";

/** Opens when the server refuses an action that has no dialog of its own, and repeats the action. */
export function HarmDialog({
  title,
  action,
  check,
}: {
  title: string;
  /** The label of the submit button. */
  action: string;
  check: CheckedWrite;
}) {
  return (
    check.verdict && (
      <FormDialog
        title={title}
        action={action}
        isDanger
        mutation={check}
        check={check}
        onSubmit={check.submit}
        onClose={check.reset}
      >
        {null}
      </FormDialog>
    )
  );
}
