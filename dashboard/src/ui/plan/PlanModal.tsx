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
import { useState, type ReactNode } from "react";
import type { Schemas } from "../../api/http";
import { useNamespaces, useRequiresCanary } from "../../api/namespaces";
import { AuthorField } from "../AuthorField";
import { HarmAlert } from "../harms/HarmAlert";
import { useCheckedWrite } from "../harms/useCheckedWrite";
import { ProblemAlert } from "../Loaded";
import { useReviewReason } from "../NamespaceStatus";
import { formatCount } from "../numbers";
import { useDebounced } from "../useDebounced";
import { useSaveKey } from "../useSaveKey";
import { countChanges, usePreview, type Operation, type Transfer } from "./api";
import { fieldErrorOf, NO_CANARY, useCanary } from "./canary";
import { CanaryFields } from "./CanaryFields";
import { PlanError, PreviewError } from "./PlanError";
import { TransferView } from "./TransferView";
import { useApply } from "./useApply";

const DEBOUNCE_MILLIS = 400;

interface Props {
  readonly title: string;
  /** The namespace that changes. */
  readonly namespace: string;
  /** The label of the button that publishes to all clients. By default it counts the items. */
  readonly action?: string;
  /** Undefined while the form is incomplete. */
  readonly operation: Operation | undefined;
  readonly defaults?: {
    readonly message: string;
    readonly review: boolean | undefined;
    /** Replaces the namespace's default rollout. */
    readonly rollout: Schemas["PlannedRollout"] | undefined;
  };
  /** The kinds of canary that the operation supports. */
  readonly canaries: "none" | "steps" | "any";
  readonly isMessageFocused?: boolean;
  /** False disables the button. */
  readonly isReady: (transfer: Transfer) => boolean;
  /** Shown above the plan. */
  readonly notes?: (transfer: Transfer) => ReactNode;
  /** Ways to avoid a harm, by its name. */
  readonly remedies?: Readonly<Record<string, ReactNode>>;
  readonly extraAction?: ReactNode;
  /** The form fields. */
  readonly children?: ReactNode;
  readonly onMessage?: (message: string) => void;
  readonly onApplied?: () => Promise<void>;
  readonly onClose: () => void;
}

/**
 * The dialog of every change. It previews an operation with a dry run, then publishes exactly that
 * plan, starts its canary or requests its review. Ctrl+S confirms.
 */
export function PlanModal(props: Props) {
  const { title, namespace, operation, defaults, canaries, isMessageFocused, onClose } = props;
  const [message, setMessage] = useState(defaults?.message ?? "");
  const [wantsReview, setWantsReview] = useState(defaults?.review ?? false);
  const reviewReason = useReviewReason(namespace);
  const review = wantsReview || reviewReason !== undefined;
  const chosen = useCanary(namespace, canaries === "none" ? NO_CANARY : defaults?.rollout);
  const { canary } = chosen;
  const skipsRequiredCanary = useRequiresCanary(namespace) && canaries !== "none" && !canary;
  const namespaces = useNamespaces();
  // Without the namespace's settings, the change would skip its default rollout.
  const isDefaultUnknown = canaries !== "none" && namespaces.data === undefined;
  const settledCanary = useDebounced(canary, DEBOUNCE_MILLIS);
  const bakeTime = namespaces.data?.find(({ name }) => name === namespace)?.rollout?.bake;
  const [bake, setBake] = useState<"0s">();
  const preview = usePreview(operation, { review, canary: settledCanary, bake });
  const apply = useApply(namespace, async () => {
    await props.onApplied?.();
    onClose();
  });

  const previewed = operation === undefined || preview.isError ? undefined : preview.data;
  const transfer = previewed?.transfer;
  const mutation = useCheckedWrite({
    // Each dry run may have other content, even if it looks the same, as that of a secret does.
    subject: [operation?.key, preview.dataUpdatedAt],
    known: { verdict: previewed?.verdict, reload: preview.refetch },
    write: async (allow) => {
      if (previewed) await apply({ preview: previewed, message, allow, review, canary });
    },
    // This attempt or another writer may have changed the items.
    onError: () => void preview.refetch(),
  });
  const changes = transfer ? countChanges(transfer) : 0;
  const canaryError = settledCanary && fieldErrorOf(preview.error ?? mutation.error, settledCanary);
  // A change request has steps, so it cannot hold a canary that is selected in another way.
  const isTargeted = canary !== undefined && canary.by !== "steps";
  const onlySteps = canaries !== "any" || review;
  // Declining the canary also aborts one that is running, which may be a colleague's.
  const aborted = transfer?.steps.flatMap((step) => (step.abortsRollout ? step.name : [])) ?? [];
  const [confirmedAborts, confirmAborts] = useState<readonly string[]>([]);
  const mayAbort = aborted.every((item) => confirmedAborts.includes(item));
  const canApply =
    mayAbort &&
    transfer?.blockers.length === 0 &&
    changes > 0 &&
    !isDefaultUnknown &&
    props.isReady(transfer) &&
    !preview.isFetching &&
    canary === settledCanary &&
    canary?.value.trim() !== "" &&
    !(isTargeted && onlySteps) &&
    mutation.isAllowed &&
    !mutation.isPending;
  const submit = () => {
    if (canApply) mutation.submit();
  };
  useSaveKey(submit);

  const label = () => {
    if (transfer && changes === 0) return "Nothing to change";
    if (review) return "Request change";
    return canary ? "Start canary" : (props.action ?? `Change ${formatCount(changes, "item")}`);
  };

  return (
    <Modal
      isOpen
      variant="large"
      onClose={onClose}
      aria-label={title}
      {...(isMessageFocused && { elementToFocus: "#plan-message" })}
    >
      <ModalHeader
        title={title}
        description={
          namespace !== "" && (
            <>
              Namespace <b>{namespace}</b>
            </>
          )
        }
      />
      <ModalBody className="plan-stack">
        {props.children && (
          <Form className="plan-fields" onSubmit={(event) => event.preventDefault()}>
            {props.children}
          </Form>
        )}
        {(changes > 0 || canary !== undefined || isMessageFocused) && (
          <Form
            className="plan-fields"
            onSubmit={(event) => {
              event.preventDefault();
              submit();
            }}
          >
            <FormGroup className="plan-message" label="Message" fieldId="plan-message">
              <TextInput
                id="plan-message"
                placeholder="Describe this change"
                maxLength={1024}
                value={message}
                onChange={(_, value) => {
                  setMessage(value);
                  props.onMessage?.(value);
                }}
              />
            </FormGroup>
            <AuthorField />
            <Checkbox
              id="plan-review"
              className="plan-full-width"
              label={`Open a change request${reviewReason ? ` (${reviewReason})` : " to review or schedule it"}`}
              isChecked={review}
              isDisabled={reviewReason !== undefined || isTargeted}
              onChange={(_, checked) => setWantsReview(checked)}
            />
            {canaries !== "none" && (
              <CanaryFields
                isChangeRequest={onlySteps && !isTargeted}
                target={canary}
                fieldError={canaryError}
                onChange={(target) => {
                  chosen.setCanary(target);
                  mutation.reset();
                }}
              />
            )}
            {skipsRequiredCanary && (
              <Alert
                isInline
                isPlain
                component="p"
                variant="warning"
                className="plan-full-width"
                title={`${namespace} requires a canary. The audit log records that you skip it.`}
              />
            )}
            {canaries !== "none" && bakeTime && (
              <Checkbox
                id="plan-bake"
                className="plan-full-width"
                label={`Skip the bake time of ${bakeTime}, and never roll back automatically`}
                isChecked={bake !== undefined}
                onChange={(_, checked) => setBake(checked ? "0s" : undefined)}
              />
            )}
            {/* Enter submits a form with several fields only if it has a submit button. */}
            <button type="submit" hidden />
          </Form>
        )}
        {isDefaultUnknown && namespaces.error && (
          <ProblemAlert
            title="Could not load the namespace's default rollout"
            problem={namespaces.error}
            onRetry={() => void namespaces.refetch()}
          />
        )}
        {mutation.error && !canaryError && <PlanError problem={mutation.error} />}
        {preview.isError && !canaryError && (
          <PreviewError
            problem={preview.error}
            hasTriedToWrite={mutation.error !== null}
            onRetry={() => void preview.refetch()}
          />
        )}
        {preview.isLoading && <Skeleton height="6rem" screenreaderText="Comparing" />}
        {aborted.length > 0 && (
          <Checkbox
            id="plan-abort"
            label={`Abort the running rollout of ${aborted.join(", ")}`}
            isChecked={mayAbort}
            onChange={(_, checked) => confirmAborts(checked ? aborted : [])}
          />
        )}
        <HarmAlert check={mutation} remedies={props.remedies} />
        {transfer && props.notes?.(transfer)}
        {transfer && <TransferView transfer={transfer} />}
      </ModalBody>
      <ModalFooter>
        <Button isDisabled={!canApply} isLoading={mutation.isPending} onClick={submit}>
          {label()}
        </Button>
        <Button variant="link" onClick={onClose}>
          Cancel
        </Button>
        {props.extraAction}
      </ModalFooter>
    </Modal>
  );
}
