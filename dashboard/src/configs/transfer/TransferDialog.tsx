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
import { formatCount } from "../../ui/numbers";
import { showWarnings } from "../../ui/warnings";
import { apply, keyOf, plan, type TransferRequest, type Transfer } from "./api";
import { Review } from "./Review";

function countChanges({ created, replaced, deleted }: Transfer): number {
  return created + replaced + deleted;
}

/** Previews an import or copy with a dry run, then applies exactly that plan. */
export function TransferDialog({
  title,
  request,
  children,
  onClose,
}: {
  title: string;
  /** Undefined while the form is incomplete. */
  request: TransferRequest | undefined;
  /** The form fields. */
  children: ReactNode;
  onClose: () => void;
}) {
  const [message, setMessage] = useState("");
  const planned = useQuery({
    queryKey: ["configs", "plan", ...keyOf(request)],
    queryFn: () => (request === undefined ? Promise.reject(new Error()) : plan(request)),
    enabled: request !== undefined,
    staleTime: Infinity,
    gcTime: 0,
  });
  const mutation = useMutation<Transfer>({
    mutationFn: () => {
      if (request === undefined || planned.data === undefined)
        throw new Error("No preview is available.");
      return apply(request, planned.data.tag, message);
    },
    onSuccess: (done) => {
      notify(`${formatCount(countChanges(done), "item")} changed in ${done.namespace}`);
      showWarnings(done);
      onClose();
    },
    // Reloads the preview: this attempt or another writer may have changed the items.
    onError: () => void planned.refetch(),
  });
  const changes = planned.data === undefined ? 0 : countChanges(planned.data.transfer);
  const ready = changes > 0 && !planned.isFetching && !mutation.isPending;

  return (
    <Modal isOpen variant="large" onClose={onClose} aria-label={title}>
      <ModalHeader title={title} />
      <ModalBody>
        <Form
          className="config-transfer"
          onSubmit={(event) => {
            event.preventDefault();
            if (ready) mutation.mutate();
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
          {mutation.isError && <TransferError problem={mutation.error} />}
          {planned.isError && <TransferError problem={planned.error} />}
          {planned.isLoading && <Skeleton height="6rem" screenreaderText="Comparing" />}
          {!planned.isError && planned.data && <Review transfer={planned.data.transfer} />}
        </div>
      </ModalBody>
      <ModalFooter>
        <Button
          isDisabled={!ready}
          isLoading={mutation.isPending}
          onClick={() => mutation.mutate()}
        >
          {changes > 0 ? `Change ${formatCount(changes, "item")}` : "Nothing to change"}
        </Button>
        <Button variant="link" onClick={onClose}>
          Cancel
        </Button>
      </ModalFooter>
    </Modal>
  );
}

function TransferError({ problem }: { problem: ApiProblem }) {
  if (problem.status === 412) {
    return (
      <Alert isInline component="h2" variant="warning" title="Items changed after this preview">
        Nothing was written. Review the updated preview below.
      </Alert>
    );
  }
  const problems = (problem.body.problems ?? []) as readonly {
    readonly file?: string;
    readonly item?: string;
    readonly message?: string;
  }[];
  return (
    <>
      <ProblemAlert problem={problem} />
      {problems.length > 1 && (
        <ul className="config-errors" aria-label="Invalid entries">
          {problems.map(({ file, item, message }, index) => (
            <li key={index}>
              <code>{item ?? file}</code> {message}
            </li>
          ))}
        </ul>
      )}
    </>
  );
}
