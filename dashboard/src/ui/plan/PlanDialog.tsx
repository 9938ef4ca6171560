import {
  Alert,
  Button,
  Checkbox,
  Form,
  FormGroup,
  Modal,
  ModalBody,
  ModalFooter,
  ModalHeader,
  Skeleton,
  TextInput,
} from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useState, type ReactNode } from "react";
import { useNavigate } from "react-router";
import type { ApiProblem } from "../../api/http";
import { useApprovals } from "../../api/namespaces";
import { requestAddress } from "../addresses";
import { AuthorField } from "../AuthorField";
import { ProblemAlert } from "../Loaded";
import { notify } from "../notices";
import { formatCount } from "../numbers";
import { useDebounced } from "../useDebounced";
import { showWarnings } from "../warnings";
import { apply, countChanges, usePreview, withQuery, type PlanRequest, type Transfer } from "./api";
import { checksQueryOf, fieldErrorOf, planOf, useCanary } from "./canary";
import { CanaryFields } from "./CanaryFields";
import { TransferView } from "./TransferView";

const DEBOUNCE_MILLIS = 400;

/** Previews a change with a dry run, then publishes exactly that plan or requests its review. */
export function PlanDialog({
  title,
  action,
  request,
  isReady = true,
  notes,
  children,
  onClose,
}: {
  title: string;
  /** The label of the button that publishes. By default it counts the items. */
  action?: string;
  /** Undefined while the form is incomplete. */
  request: PlanRequest | undefined;
  /** False disables the button. */
  isReady?: boolean;
  /** Shown above the plan. */
  notes?: (transfer: Transfer) => ReactNode;
  /** The form fields. */
  children?: ReactNode;
  onClose: () => void;
}) {
  const navigate = useNavigate();
  const [message, setMessage] = useState("");
  const [wantsReview, setWantsReview] = useState(false);
  const isRollback = request?.route.includes("/rollback") ?? false;
  const { canary, setCanary, declined } = useCanary(request?.path.namespace ?? "", !isRollback);
  const settledCanary = useDebounced(canary, DEBOUNCE_MILLIS);
  const requiresReview = useApprovals(request?.path.namespace ?? "") > 0;
  const isChangeRequest = wantsReview || requiresReview || canary !== undefined;
  const preview = usePreview(
    request &&
      withQuery(request, {
        review: isChangeRequest ? "always" : "auto",
        ...(settledCanary
          ? { ...planOf({ ...settledCanary, checks: {} }), ...checksQueryOf(settledCanary) }
          : declined),
      }),
  );
  const mutation = useMutation<Transfer, ApiProblem, Parameters<typeof apply>[0]>({
    mutationFn: (previewed) => apply(previewed, message),
    onSuccess: async (done) => {
      onClose();
      if (done.request === undefined) {
        notify(`${formatCount(countChanges(done), "item")} changed in ${done.namespace}`);
        showWarnings(done);
      } else {
        notify(`Opened change request ${done.request} in ${done.namespace}`);
        await navigate(requestAddress(done.namespace, done.request));
      }
    },
    // Reloads the preview: this attempt or another writer may have changed the items.
    onError: () => void preview.refetch(),
  });

  const previewed = request === undefined || preview.isError ? undefined : preview.data;
  const transfer = previewed?.transfer;
  const changes = transfer ? countChanges(transfer) : 0;
  const canaryError = settledCanary && fieldErrorOf(preview.error, settledCanary);
  const isCurrent = !preview.isFetching && canary === settledCanary && canary?.value.trim() !== "";
  const canApply =
    isReady && isCurrent && changes > 0 && transfer?.blockers.length === 0 && !mutation.isPending;
  const submit = () => {
    if (canApply && previewed) mutation.mutate(previewed);
  };
  const label = isChangeRequest
    ? "Request change"
    : (action ?? `Change ${formatCount(changes, "item")}`);

  return (
    <Modal isOpen variant="large" onClose={onClose} aria-label={title}>
      <ModalHeader title={title} />
      <ModalBody className="plan-stack">
        {children && (
          <Form className="plan-fields" onSubmit={(event) => event.preventDefault()}>
            {children}
          </Form>
        )}
        {(changes > 0 || canary !== undefined) && (
          <Form
            className="plan-fields"
            onSubmit={(event) => {
              event.preventDefault();
              submit();
            }}
          >
            <FormGroup label="Message" fieldId="plan-message">
              <TextInput
                id="plan-message"
                placeholder="Describe this change"
                maxLength={1024}
                value={message}
                onChange={(_, value) => setMessage(value)}
              />
            </FormGroup>
            <AuthorField />
            <Checkbox
              id="plan-review"
              className="plan-full-width"
              label={`Open a change request${requiresReview ? " (this namespace requires review)" : ""}`}
              isChecked={isChangeRequest}
              isDisabled={requiresReview || canary !== undefined}
              onChange={(_, checked) => setWantsReview(checked)}
            />
            <CanaryFields
              isChangeRequest
              target={canary}
              fieldError={canaryError}
              onChange={setCanary}
            />
            {/* Enter submits a form with several fields only if it has a submit button. */}
            <button type="submit" hidden />
          </Form>
        )}
        {mutation.isError && <PlanError problem={mutation.error} />}
        {preview.isError && !canaryError && <PlanError problem={preview.error} />}
        {preview.isLoading && <Skeleton height="6rem" screenreaderText="Comparing" />}
        {transfer && notes?.(transfer)}
        {transfer && <TransferView transfer={transfer} />}
      </ModalBody>
      <ModalFooter>
        <Button isDisabled={!canApply} isLoading={mutation.isPending} onClick={submit}>
          {changes > 0 || isChangeRequest ? label : "Nothing to change"}
        </Button>
        <Button variant="link" onClick={onClose}>
          Cancel
        </Button>
      </ModalFooter>
    </Modal>
  );
}

function PlanError({ problem }: { problem: ApiProblem }) {
  if (problem.status === 412) {
    return (
      <Alert isInline component="p" variant="warning" title="Items changed after this preview">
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
        <ul className="plan-messages" aria-label="Invalid entries" tabIndex={0}>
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
