import {
  Button,
  Checkbox,
  Form,
  FormGroup,
  FormSelect,
  FormSelectOption,
  Modal,
  ModalBody,
  ModalFooter,
  ModalHeader,
} from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useId, useState } from "react";
import { resourceIn, usePermissions } from "../../api/permissions";
import { Code } from "../../ui/code/Code";
import { ConcurrentChange } from "../../ui/ConcurrentChange";
import { Loaded, ProblemAlert } from "../../ui/Loaded";
import { notify } from "../../ui/notices";
import { useUnsaved } from "../../ui/unsaved";
import { problemsOf } from "./api";
import type { ItemId } from "../../api/items";
import { scopeText, useSchema, useSchemaWrites, type SchemaSummary } from "./schemas";

const TEMPLATE = `{
  "type": "object",
  "properties": {
  }
}
`;

/** Returns the possible targets of a schema: the item and its ancestor folders. */
function targetsOf(name: string): readonly Pick<SchemaSummary, "target" | "scope">[] {
  const parts = name.split("/");
  const folders = parts.slice(0, -1).map((_, index) => parts.slice(0, index + 1).join("/"));
  return [
    { target: name, scope: "item" },
    ...folders.reverse().map((target) => ({ target, scope: "prefix" })),
  ];
}

/** Creates, edits or deletes a schema. */
export function SchemaDialog({
  id,
  schema,
  existingSchemas,
  onClose,
}: {
  id: ItemId;
  /** Undefined for a new schema. */
  schema: SchemaSummary | undefined;
  /** The existing schemas. A target can have only one. */
  existingSchemas: readonly SchemaSummary[];
  onClose: () => void;
}) {
  /** The version that the next write replaces. */
  const [base, setBase] = useState(schema);
  const latest = existingSchemas.find((each) => each.target === schema?.target);
  const stored = useSchema(id.namespace, schema);
  const { put, remove } = useSchemaWrites(id.namespace);
  const { can } = usePermissions();
  const canEdit = (target: string) => can("publish", resourceIn(id.namespace, "configs", target));
  const isEditable = schema === undefined || canEdit(schema.target);
  const targets = schema
    ? [schema]
    : targetsOf(id.name).filter(
        ({ target }) => canEdit(target) && !existingSchemas.some((each) => each.target === target),
      );
  const [selected, setSelected] = useState(0);
  const [typed, setTyped] = useState<string>();
  const [allowViolations, setAllowViolations] = useState(false);
  const field = useId();
  const text = typed ?? (schema ? (stored.data ?? "") : TEMPLATE);
  const target = targets[selected];
  const mayClose = useUnsaved(typed !== undefined);

  const saving = useMutation({
    mutationFn: async () => {
      if (target === undefined) return;
      const existing = allowViolations ? "allow" : "check";
      await put(target.target, target.scope, text, base?.revision ?? 0, existing);
      notify("Schema saved");
      onClose();
    },
  });
  const deleting = useMutation({
    mutationFn: async () => {
      if (base === undefined) return;
      await remove(base);
      notify("Schema deleted");
      onClose();
    },
  });
  // A change during a request is that request's own effect.
  const isStale = latest?.revision !== base?.revision && !saving.isPending && !deleting.isPending;
  const violations = problemsOf(saving.error).filter(({ item }) => item !== undefined);
  const title = schema ? `Schema for ${schema.target}` : "Add schema";

  return (
    <Modal isOpen variant="medium" onClose={() => mayClose() && onClose()} aria-label={title}>
      <ModalHeader
        title={title}
        description="Content must match this JSON Schema to be published."
      />
      <ModalBody className="item-review item-stack">
        {targets.length === 1 && target ? (
          <p>
            Applies to <b>{scopeText(target)}</b>
          </p>
        ) : (
          <Form onSubmit={(event) => event.preventDefault()}>
            <FormGroup label="Applies to" fieldId={field}>
              <FormSelect
                id={field}
                value={selected}
                onChange={(_, index) => setSelected(Number(index))}
              >
                {targets.map((each, index) => (
                  <FormSelectOption key={each.target} value={index} label={scopeText(each)} />
                ))}
              </FormSelect>
            </FormGroup>
          </Form>
        )}
        <Loaded query={stored}>
          {() => (
            <Code
              label="Schema"
              language="json"
              value={text}
              {...(isEditable && { onChange: setTyped })}
            />
          )}
        </Loaded>
        {isStale && (
          <ConcurrentChange
            action="Keep my changes"
            onAcknowledge={() => {
              saving.reset();
              setBase(latest);
            }}
          >
            The schema was {latest ? "changed" : "deleted"}. Saving replaces that change.
          </ConcurrentChange>
        )}
        {saving.isError && <ProblemAlert problem={saving.error} />}
        {violations.length > 0 && (
          <>
            <ul>
              {violations.slice(0, 20).map(({ item, pointer, message }) => (
                <li key={`${item} ${pointer} ${message}`}>
                  <code>{item}</code> {pointer}: {message}
                </li>
              ))}
            </ul>
            <Checkbox
              id={`${field}-tolerant`}
              label="Allow these violations until each item is next published"
              isChecked={allowViolations}
              onChange={(_, checked) => setAllowViolations(checked)}
            />
          </>
        )}
        {deleting.isError && <ProblemAlert problem={deleting.error} />}
      </ModalBody>
      <ModalFooter>
        {isEditable && (
          <Button
            isDisabled={
              isStale || target === undefined || (schema !== undefined && typed === undefined)
            }
            isLoading={saving.isPending}
            onClick={() => saving.mutate()}
          >
            Save
          </Button>
        )}
        {isEditable && base && (
          <Button variant="secondary" isDanger onClick={() => deleting.mutate()}>
            Delete
          </Button>
        )}
        <Button variant="link" onClick={onClose}>
          Cancel
        </Button>
      </ModalFooter>
    </Modal>
  );
}
