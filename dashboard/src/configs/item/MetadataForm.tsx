import {
  Button,
  Form,
  FormGroup,
  FormHelperText,
  HelperText,
  HelperTextItem,
  TextInput,
} from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useId, useState } from "react";
import { ProblemAlert } from "../../ui/Loaded";
import { notify } from "../../ui/notices";
import { useCanPublish } from "../permissions";
import { useApprovals } from "../requests/api";
import { useAskForRelease } from "../requests/useAsk";
import { useWrites, type ItemId, type Release } from "./api";
import { labelsText, parseLabels } from "./labels";

const FIELDS = [
  ["owner", "Owner", "Team or person, such as team-pay"],
  ["description", "Description", "Purpose of this item"],
  ["labels", "Labels", "team=pay, zone=eu"],
] as const;
type Field = (typeof FIELDS)[number][0];
interface Typed {
  readonly text: string;
  /** The stored value when editing began. */
  readonly over: string;
}

/**
 * Edits the owner, description and labels. Concurrent changes to untouched fields are preserved; a
 * concurrent change to an edited field shows a warning.
 */
export function MetadataForm({ id, newest }: { id: ItemId; newest: Release }) {
  const { describe } = useWrites(id);
  const ask = useAskForRelease(id);
  const isReviewed = useApprovals(id.namespace) > 0;
  const [typed, setTyped] = useState<Partial<Record<Field, Typed>>>({});
  const field = useId();
  const canPublish = useCanPublish(id);
  const known: Record<Field, string> = {
    owner: newest.owner,
    description: newest.description,
    labels: labelsText(newest.labels),
  };
  const textOf = (key: Field) => typed[key]?.text ?? known[key];
  const changed = FIELDS.some(([key]) => textOf(key) !== known[key]);
  const saving = useMutation({
    mutationFn: async () => {
      const metadata = {
        owner: textOf("owner"),
        description: textOf("description"),
        labels: parseLabels(textOf("labels")),
      };
      if (isReviewed) {
        await ask(newest, metadata, newest.revision, "");
        return;
      }
      await describe(metadata, newest);
      setTyped({});
      notify("Metadata saved");
    },
  });
  return (
    <Form
      onSubmit={(event) => {
        event.preventDefault();
        if (changed && !saving.isPending) saving.mutate();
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
                [key]: { text, over: before[key]?.over ?? known[key] },
              }))
            }
          />
          <Meanwhile typed={typed[key]} now={known[key]} />
        </FormGroup>
      ))}
      {saving.isError && <ProblemAlert problem={saving.error} />}
      {canPublish && (
        <div className="item-bar">
          <Button type="submit" isDisabled={!changed} isLoading={saving.isPending}>
            {isReviewed ? "Request change" : "Save"}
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

function Meanwhile({ typed, now }: { typed: Typed | undefined; now: string }) {
  if (typed === undefined || now === typed.over || now === typed.text) return null;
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
