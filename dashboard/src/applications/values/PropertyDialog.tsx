import { Checkbox, FormGroup, Skeleton, TextArea, TextInput } from "@patternfly/react-core";
import { useState } from "react";
import { resourceIn, usePermissions } from "../../api/permissions";
import { FormDialog } from "../../ui/FormDialog";
import { Hint } from "../../ui/Hint";
import { PENDING, type ValueEdit } from "../../ui/pending/store";
import { profileName, useKeyUsage, type ValueColumn } from "./api";
import { TargetChoice } from "./TargetChoice";
import { originOf, overrideOf, type Cell, type Target } from "./targets";

/**
 * Returns the items that the property can be written to, narrowest scope first. `hint` explains why
 * no override is possible.
 */
function useTargets(
  namespace: string,
  cell: Cell,
  mayPublish: (item: string) => boolean,
): { targets?: Target[]; hint?: string } {
  const usage = useKeyUsage(namespace, cell.key);
  if (usage.isFetching && !usage.isFetchedAfterMount) return {};
  const origin = originOf(cell, usage.data);
  if (origin && !origin.isShared) return { targets: [origin] };
  const override = overrideOf(cell, mayPublish);
  const shared = origin ? [origin] : [];
  if (typeof override === "string") return { targets: shared, hint: override };
  return { targets: override.item === origin?.item ? shared : [override, ...shared] };
}

/** Sets or removes one property for an application and profile, as a part of the pending change. */
export function PropertyDialog({
  column,
  name,
  earlier,
  onClose,
}: {
  column: ValueColumn;
  name: string;
  /** The pending edit of this cell, which the new one replaces. */
  earlier: ValueEdit | undefined;
  onClose: () => void;
}) {
  // The edit stays based on what the user saw. The review reveals a newer revision.
  const [configuration] = useState(column);
  const { namespace, app, profile, layers, properties } = configuration;
  const property = properties.find(({ key }) => key === name);
  const isSecret = layers.some(({ item, secret }) => secret && item === property?.item);
  const published = property?.raw ?? property?.value;
  const [initial] = useState(isSecret ? "" : (earlier?.value ?? published ?? ""));
  const [value, setValue] = useState(initial);
  const [remove, setRemove] = useState(false);
  const [chosenItem, setChosenItem] = useState<string>();

  const { can } = usePermissions();
  const mayPublish = (item: string) => can("publish", resourceIn(namespace, "configs", item));
  const cell = { configuration, profile, key: name };
  const { targets, hint } = useTargets(namespace, cell, mayPublish);
  const target = targets
    ?.filter(({ item }) => mayPublish(item))
    .find(({ item, isShared }) => (chosenItem ? item === chosenItem : !isShared));
  const isRemoval = remove && target?.kind === "origin";
  // An untouched field must not replace a secret or a null by an empty value.
  const isNull = property?.kind === "null";
  const needsValue = (isSecret || isNull) && !isRemoval;

  const add = () => {
    if (target === undefined) return;
    const { kind, item, key, document, revision } = target;
    const id = { namespace, name: item };
    const edit = {
      cell: { app, profile, key: name },
      key,
      document,
      value: isRemoval ? undefined : value,
    };
    // The file's pending text may have another value, so the published one is an edit of that.
    if (kind === "origin" && edit.value === published && PENDING.draft(id)?.text === undefined) {
      PENDING.undoValue(namespace, edit.cell);
    } else {
      PENDING.writeValue(id, revision, edit, isSecret);
    }
    onClose();
  };
  const field = {
    id: "property-value",
    className: "muster-mono",
    value,
    placeholder: isNull && !isSecret ? "null" : undefined,
    isDisabled: isRemoval,
    onChange: (_: unknown, text: string) => setValue(text),
  };

  return (
    <FormDialog
      title={`${property ? "Edit" : "Set"} ${name}`}
      description={`${app} · ${namespace} · ${profileName(profile)}`}
      action="Add to pending change"
      alternative={{
        action: "Add and review",
        onSubmit: () => {
          add();
          PENDING.review(namespace);
        },
      }}
      isReady={target !== undefined && (!needsValue || value !== "")}
      onSubmit={add}
      onClose={onClose}
    >
      <FormGroup label={isSecret ? "New secret value" : "Value"} fieldId={field.id}>
        {initial.includes("\n") ? (
          <TextArea {...field} rows={4} resizeOrientation="vertical" />
        ) : (
          <TextInput
            {...field}
            type={isSecret ? "password" : "text"}
            autoComplete={isSecret ? "new-password" : "off"}
            spellCheck={false}
          />
        )}
      </FormGroup>
      <FormGroup label="Where to save" role="radiogroup" fieldId="property-target" isStack>
        {targets === undefined && <Skeleton screenreaderText="Loading" />}
        {targets?.map((each) => (
          <TargetChoice
            key={each.kind}
            target={each}
            app={app}
            profile={profile}
            isAllowed={mayPublish(each.item)}
            isChecked={each === target}
            onSelect={() => setChosenItem(each.item)}
          />
        ))}
        {hint && <Hint>{hint}</Hint>}
      </FormGroup>
      {target?.kind === "origin" && (
        <Checkbox
          id="property-remove"
          label={`Remove the key from ${target.item}`}
          isChecked={remove}
          onChange={(_, checked) => setRemove(checked)}
        />
      )}
    </FormDialog>
  );
}
