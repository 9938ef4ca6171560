import { Button } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { notify } from "../notices";
import { startCorrection } from "./api";
import { usePendingChange } from "./store";

/** Makes a change request the pending change, so that its files and values can be edited. */
export function CorrectButton({
  namespace,
  number,
  haltedItem,
}: {
  namespace: string;
  number: number;
  /** An item of the request's halted rollout, which the correction aborts. */
  haltedItem?: string;
}) {
  const correction = useMutation({
    mutationFn: () => startCorrection(namespace, number, haltedItem),
    onSuccess: () =>
      notify(`Change request ${number} is now your pending change`, "info", [
        "Edit its files or values, then review it.",
      ]),
    onError: ({ message }) => notify(`Cannot correct request ${number}`, "danger", [message]),
  });
  if (usePendingChange(namespace)?.corrects?.number === number) return null;
  return (
    <Button
      variant={haltedItem === undefined ? "secondary" : "primary"}
      isDisabled={correction.isPending}
      onClick={() => correction.mutate()}
    >
      {haltedItem === undefined ? "Correct" : "Abort and correct"}
    </Button>
  );
}
