import {
  Alert,
  Button,
  Form,
  FormGroup,
  Modal,
  ModalBody,
  ModalFooter,
  ModalHeader,
  Skeleton,
  TextInput,
} from "@patternfly/react-core";
import { useMutation, useQuery } from "@tanstack/react-query";
import { useState, type ReactNode } from "react";
import type { ApiProblem } from "../../api/http";
import { ProblemAlert } from "../../ui/Loaded";
import { notify } from "../../ui/notices";
import { counted } from "../../ui/numbers";
import { showWarnings } from "../warnings";
import { apply, keyOf, plan, type Order, type Transfer } from "./api";
import { Review } from "./Review";

function changesOf({ created, replaced, deleted }: Transfer): number {
  return created + replaced + deleted;
}

/** Previews an import or copy with a dry run, then applies exactly that plan. */
export function TransferDialog({
  title,
  order,
  children,
  onClose,
}: {
  title: string;
  /** Undefined while the form is incomplete. */
  order: Order | undefined;
  /** The form fields. */
  children: ReactNode;
  onClose: () => void;
}) {
  const [message, setMessage] = useState("");
  const planned = useQuery({
    queryKey: ["configs", "plan", ...keyOf(order)],
    queryFn: () => (order === undefined ? Promise.reject(new Error()) : plan(order)),
    enabled: order !== undefined,
    staleTime: Infinity,
    gcTime: 0,
  });
  const doing = useMutation<Transfer>({
    mutationFn: () => {
      if (order === undefined || planned.data === undefined)
        throw new Error("No preview is available.");
      return apply(order, planned.data.tag, message);
    },
    onSuccess: (done) => {
      notify(`${counted(changesOf(done), "item")} changed in ${done.namespace}`);
      showWarnings(done);
      onClose();
    },
    // The items may have changed, through this attempt or another writer, so the preview is
    // reloaded.
    onError: () => void planned.refetch(),
  });
  const changes = planned.data === undefined ? 0 : changesOf(planned.data.transfer);
  const ready = changes > 0 && !planned.isFetching && !doing.isPending;

  return (
    <Modal isOpen variant="large" onClose={onClose} aria-label={title}>
      <ModalHeader title={title} />
      <ModalBody>
        <Form
          className="config-transfer"
          onSubmit={(event) => {
            event.preventDefault();
            if (ready) doing.mutate();
          }}
        >
          {children}
          {changes > 0 && (
            <FormGroup label="Release message" fieldId="transfer-message">
              <TextInput
                id="transfer-message"
                placeholder="Defaults to the source of the items"
                value={message}
                onChange={(_, value) => setMessage(value)}
              />
            </FormGroup>
          )}
        </Form>
        <div className="config-plan">
          {doing.isError && <Refused problem={doing.error} />}
          {planned.isError && <Refused problem={planned.error} />}
          {planned.isLoading && <Skeleton height="6rem" screenreaderText="Comparing" />}
          {!planned.isError && planned.data && <Review transfer={planned.data.transfer} />}
        </div>
      </ModalBody>
      <ModalFooter>
        <Button isDisabled={!ready} isLoading={doing.isPending} onClick={() => doing.mutate()}>
          {changes > 0 ? `Change ${counted(changes, "item")}` : "Nothing to change"}
        </Button>
        <Button variant="link" onClick={onClose}>
          Cancel
        </Button>
      </ModalFooter>
    </Modal>
  );
}

function Refused({ problem }: { problem: ApiProblem }) {
  if (problem.status === 412) {
    return (
      <Alert isInline component="h2" variant="warning" title="Items changed after this preview">
        Nothing was written. Review the updated preview below.
      </Alert>
    );
  }
  const faults = (problem.body.problems ?? []) as readonly {
    readonly file?: string;
    readonly item?: string;
    readonly message?: string;
  }[];
  return (
    <>
      <ProblemAlert problem={problem} />
      {faults.length > 1 && (
        <ul className="config-faults" aria-label="Invalid entries">
          {faults.map(({ file, item, message }, index) => (
            <li key={index}>
              <code>{item ?? file}</code> {message}
            </li>
          ))}
        </ul>
      )}
    </>
  );
}
