import {
  Alert,
  AlertActionLink,
  Checkbox,
  FormGroup,
  Skeleton,
  TextArea,
  TextInput,
} from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import { useState } from "react";
import { useNamespaces } from "../api/namespaces";
import { resourceIn, usePermissions } from "../api/permissions";
import { useKeyUsage, type Configuration } from "./effective/api";
import { AuthorField } from "../ui/AuthorField";
import { FormDialog } from "../ui/FormDialog";
import { Hint } from "../ui/Hint";
import { useNow } from "../ui/time";
import { profileName, usePropertyWrite } from "./api";
import { PropertyValue } from "./PropertyValue";
import { TargetChoice } from "./TargetChoice";
import { originOf, overrideOf, type Cell, type Target } from "./targets";

/**
 * Returns why the namespace accepts only change requests now, or undefined if it accepts direct
 * writes.
 */
function useRestriction(namespace: string): string | undefined {
  const now = useNow();
  const settings = useNamespaces().data?.find(({ name }) => name === namespace);
  const freeze = settings?.freezes.find(
    ({ from, until }) => Date.parse(from) <= now && now < Date.parse(until),
  );
  if (freeze) return `${namespace} is frozen: ${freeze.reason}`;
  return settings?.approvals ? `${namespace} requires review` : undefined;
}

/**
 * Returns the items that the property can be written to, narrowest scope first. `hint` explains why
 * no override is possible.
 */
function useTargets(namespace: string, cell: Cell): { targets?: Target[]; hint?: string } {
  const usage = useKeyUsage(namespace, cell.key);
  if (usage.isFetching && !usage.isFetchedAfterMount) return {};
  const origin = originOf(cell, usage.data);
  if (origin && !origin.isShared) return { targets: [origin] };
  const override = overrideOf(cell);
  const shared = origin ? [origin] : [];
  if (typeof override === "string") return { targets: shared, hint: override };
  return { targets: override.item === origin?.item ? shared : [override, ...shared] };
}

/** Sets or removes one property for an application and profile. */
export function PropertyDialog({
  latest,
  profile,
  name,
  onClose,
}: {
  latest: Configuration;
  profile: string;
  name: string;
  onClose: () => void;
}) {
  // The edit stays based on what the user saw until they acknowledge a newer revision.
  const [base, setBase] = useState(latest);
  const { namespace, app } = base;
  const [property, current] = [base, latest].map(({ properties }) =>
    properties.find(({ key }) => key === name),
  );
  const isSecret = base.layers.some(({ item, secret }) => secret && item === property?.item);
  const [value, setValue] = useState(isSecret ? "" : (property?.raw ?? property?.value ?? ""));
  const [remove, setRemove] = useState(false);
  const [message, setMessage] = useState("");
  const [chosenItem, setChosenItem] = useState<string>();

  const { can } = usePermissions();
  const isAllowed = ({ item }: Target) => can("publish", resourceIn(namespace, "configs", item));
  const { targets, hint } = useTargets(namespace, { configuration: base, profile, key: name });
  const target = targets
    ?.filter(isAllowed)
    .find(({ item, isShared }) => (chosenItem ? item === chosenItem : !isShared));
  const isRemoval = remove && target?.kind === "origin";
  const restriction = useRestriction(namespace);
  const write = usePropertyWrite(namespace, target, restriction !== undefined);
  const save = useMutation({
    mutationFn: () =>
      write(isRemoval ? undefined : value, message || `${isRemoval ? "Remove" : "Set"} ${name}`),
    onSuccess: onClose,
  });
  const isStale =
    current?.revision !== property?.revision ||
    (target !== undefined &&
      target.revision !== (latest.layers.find(({ item }) => item === target.item)?.revision ?? 0));
  const field = {
    id: "property-value",
    value,
    isDisabled: isRemoval,
    onChange: (_: unknown, text: string) => setValue(text),
  };

  return (
    <FormDialog
      title={`${property ? "Edit" : "Set"} ${name}`}
      description={`${app} · ${namespace} · ${profileName(profile)}`}
      action={restriction ? "Create change request" : "Publish"}
      isReady={target !== undefined && !isStale && (!isSecret || isRemoval || value !== "")}
      mutation={save}
      onSubmit={save.mutate}
      onClose={onClose}
    >
      {restriction && <Alert isInline isPlain component="p" variant="info" title={restriction} />}
      {isStale && !save.isPending && (
        <Alert
          isInline
          component="p"
          variant="warning"
          title="The configuration changed while you were editing"
          actionLinks={
            <AlertActionLink
              onClick={() => {
                setBase(latest);
                save.reset();
              }}
            >
              Continue with my value
            </AlertActionLink>
          }
        >
          Current value: <PropertyValue property={current} />
        </Alert>
      )}
      <FormGroup label={isSecret ? "New secret value" : "Value"} fieldId={field.id}>
        {isSecret ? (
          <TextInput {...field} type="password" autoComplete="new-password" />
        ) : (
          <TextArea {...field} className="muster-mono" rows={2} resizeOrientation="vertical" />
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
            isAllowed={isAllowed(each)}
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
      <FormGroup label="Message" fieldId="property-message">
        <TextInput
          id="property-message"
          maxLength={1024}
          value={message}
          onChange={(_, text) => setMessage(text)}
        />
      </FormGroup>
      <AuthorField />
    </FormDialog>
  );
}
