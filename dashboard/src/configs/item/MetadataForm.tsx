import {
  Button,
  Form,
  FormGroup,
  FormHelperText,
  HelperText,
  HelperTextItem,
  TextInput,
} from "@patternfly/react-core";
import { useId, useState } from "react";
import { HarmAlert } from "../../ui/harms/HarmAlert";
import { useCheckedWrite } from "../../ui/harms/useCheckedWrite";
import { ProblemAlert } from "../../ui/Loaded";
import { notify } from "../../ui/notices";
import { useUnsaved } from "../../ui/unsaved";
import { useCanPublish } from "../permissions";
import { useApprovals, useRequiresCanary } from "../../api/namespaces";
import { useProposeRelease } from "../requests/useProposeRelease";
import { useItemWrites, type Release } from "./api";
import type { ItemId } from "../../api/items";
import { labelsText, parseLabels } from "./labels";

const FIELDS = [
  ["owner", "Owner", "Team or person, such as team-pay"],
  ["description", "Description", "Purpose of this item"],
  ["labels", "Labels", "team=pay, zone=eu"],
] as const;
type Field = (typeof FIELDS)[number][0];
interface FieldEdit {
  readonly text: string;
  /** The stored value when editing began. */
  readonly base: string;
}

/**
 * Edits the owner, description and labels. Concurrent changes to untouched fields are preserved; a
 * concurrent change to an edited field shows a warning.
 */
export function MetadataForm({ id, newest }: { id: ItemId; newest: Release }) {
  const { saveMetadata } = useItemWrites(id);
  const propose = useProposeRelease(id);
  const requiresReview = useApprovals(id.namespace) > 0;
  const [typed, setTyped] = useState<Partial<Record<Field, FieldEdit>>>({});
  const field = useId();
  const canPublish = useCanPublish(id);
  const stored: Record<Field, string> = {
    owner: newest.owner,
    description: newest.description,
    labels: labelsText(newest.labels),
  };
  const textOf = (key: Field) => typed[key]?.text ?? stored[key];
  const changed = FIELDS.some(([key]) => textOf(key) !== stored[key]);
  // Labels can select a variant, so they are the only field that reaches clients.
  const needsCanary = useRequiresCanary(id.namespace) && textOf("labels") !== stored.labels;
  const saving = useCheckedWrite({
    subject: [id, newest.revision, FIELDS.map(([key]) => textOf(key))],
    write: async (allow) => {
      const metadata = {
        owner: textOf("owner"),
        description: textOf("description"),
        labels: parseLabels(textOf("labels")),
      };
      if (requiresReview || needsCanary) {
        await propose(newest, metadata, newest.revision, "", allow);
        return;
      }
      await saveMetadata(metadata, newest, allow);
      setTyped({});
      notify("Metadata saved");
    },
  });
  // A submission that opens a change request goes to its page.
  useUnsaved(changed && !saving.isPending);
  return (
    <Form
      onSubmit={(event) => {
        event.preventDefault();
        if (changed) saving.submit();
      }}
    >
      {FIELDS.map(([key, name, example]) => (
        <FormGroup key={key} label={name} fieldId={`${field}-${key}`}>
          <TextInput
            id={`${field}-${key}`}
            value={textOf(key)}
            {...(canPublish ? { placeholder: example } : { readOnlyVariant: "default" })}
            onChange={(_, text) =>
              setTyped((before) => ({
                ...before,
                [key]: { text, base: before[key]?.base ?? stored[key] },
              }))
            }
          />
          <ConcurrentChangeWarning typed={typed[key]} now={stored[key]} />
        </FormGroup>
      ))}
      <HarmAlert check={saving} />
      {saving.error && <ProblemAlert problem={saving.error} />}
      {canPublish && (
        <div className="item-bar">
          <Button
            type="submit"
            isDisabled={!changed || !saving.isAllowed}
            isLoading={saving.isPending}
          >
            {requiresReview ? "Request change" : needsCanary ? "Start canary" : "Save"}
          </Button>
          {changed && (
            <Button variant="link" onClick={() => setTyped({})}>
              Reset
            </Button>
          )}
        </div>
      )}
    </Form>
  );
}

function ConcurrentChangeWarning({ typed, now }: { typed: FieldEdit | undefined; now: string }) {
  if (typed === undefined || now === typed.base || now === typed.text) return null;
  return (
    <FormHelperText>
      <HelperText isLiveRegion>
        <HelperTextItem variant="warning">
          {now === "" ? "Another user cleared this field" : `Another user changed this to “${now}”`}
          . Saving overwrites their change.
        </HelperTextItem>
      </HelperText>
    </FormHelperText>
  );
}
