import {
  Checkbox,
  FormFieldGroup,
  FormFieldGroupHeader,
  FormGroup,
  TextInput,
} from "@patternfly/react-core";
import { useMutation, useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { resourceIn, useCan } from "../../api/permissions";
import { ConcurrentChange } from "../../ui/ConcurrentChange";
import { FormDialog } from "../../ui/FormDialog";
import { NameField } from "../../ui/NameField";
import { notify } from "../../ui/notices";
import { reveal } from "../../ui/reveal";
import { useConflict } from "../../ui/useConflict";
import { countNamespace, saveNamespace, type CountedNamespace } from "./api";
import { DefaultRolloutFields, draftOf, rolloutOf } from "./DefaultRolloutFields";
import { Freezes, freezesOf, isComplete, windowsOf } from "./Freezes";

const DEFAULTS = { releasesMax: 100, days: null, deletedDays: 30 } as const;

/** Creates a namespace, or edits its description, default rollout, retention and change control. */
export function NamespaceForm({
  namespace,
  onClose,
}: {
  /** Undefined for a new namespace. */
  namespace?: CountedNamespace;
  onClose: () => void;
}) {
  const history: CountedNamespace["history"] = namespace?.history ?? DEFAULTS;
  const [name, setName] = useState(namespace?.name ?? "");
  const [description, setDescription] = useState(namespace?.description ?? "");
  const [releasesMax, setReleasesMax] = useState(String(history.releasesMax));
  const [days, setDays] = useState(history.days === null ? "" : String(history.days));
  const [deletedDays, setDeletedDays] = useState(String(history.deletedDays));
  const [approvals, setApprovals] = useState(String(namespace?.approvals ?? 0));
  const [initialFreezes] = useState(() => windowsOf(namespace?.freezes ?? []));
  const [freezes, setFreezes] = useState(initialFreezes);
  const hadAppNamedLayers = namespace?.appNamedLayers ?? true;
  const [appNamedLayers, setAppNamedLayers] = useState(hadAppNamedLayers);
  const [initialRollout] = useState(() => draftOf(namespace?.rollout));
  const [rollout, setRollout] = useState(initialRollout);
  const requiredCanary = namespace?.requireCanary ?? false;
  const [requireCanary, setRequireCanary] = useState(requiredCanary);
  const isAdmin = useCan("admin", resourceIn(name));
  const client = useQueryClient();
  const conflict = useConflict(namespace, () => countNamespace(name));
  const { base, newer } = conflict;
  /** A setting that the user has not edited keeps the value that a concurrent change gave it. */
  const retention = <K extends keyof typeof history>(key: K, typed: (typeof history)[K]) =>
    typed === history[key] ? (base?.history ?? history)[key] : typed;
  const saving = useMutation({
    mutationFn: () =>
      saveNamespace(name, base?.revision ?? 0, {
        description: description === namespace?.description ? base?.description : description,
        history: {
          releasesMax: retention("releasesMax", Number(releasesMax)),
          days: retention("days", days === "" ? null : Number(days)),
          deletedDays: retention("deletedDays", Number(deletedDays)),
        },
        // Unchanged fields are omitted, because the audit log records those that are sent.
        approvals:
          Number(approvals) === (namespace?.approvals ?? 0) ? undefined : Number(approvals),
        freezes: freezes === initialFreezes ? undefined : freezesOf(freezes),
        rollout: rollout === initialRollout ? undefined : rolloutOf(rollout, base?.rollout),
        requireCanary: requireCanary === requiredCanary ? undefined : requireCanary,
        appNamedLayers: appNamedLayers === hadAppNamedLayers ? undefined : appNamedLayers,
      }),
    onError: conflict.onError,
    onSuccess: () => {
      notify(`${namespace === undefined ? "Created" : "Updated"} namespace ${name}`);
      void client.invalidateQueries({ queryKey: ["namespaces"] });
      onClose();
    },
  });
  const numbers = [
    ["Maximum releases per item", "releases-max", releasesMax, setReleasesMax, "1 to 1,000"],
    ["Old release retention (days)", "days", days, setDays, "Unlimited"],
    ["Deleted item retention (days)", "deleted-days", deletedDays, setDeletedDays, "1 to 3,650"],
  ] as const;
  return (
    <FormDialog
      title={namespace === undefined ? "New namespace" : `Edit ${namespace.name}`}
      action={namespace === undefined ? "Create" : "Save"}
      isReady={
        !newer && name !== "" && isAdmin && /^\d+$/.test(approvals) && freezes.every(isComplete)
      }
      mutation={newer ? undefined : saving}
      onSubmit={saving.mutate}
      onClose={onClose}
    >
      {namespace === undefined && (
        <NameField
          id="namespace-name"
          placeholder="shop"
          value={name}
          validationError={
            name === "" || isAdmin ? "" : "You do not have permission to create this namespace."
          }
          onChange={setName}
        />
      )}
      <FormGroup label="Description" fieldId="namespace-description">
        <TextInput
          id="namespace-description"
          value={description}
          onChange={(_, value) => setDescription(value)}
        />
      </FormGroup>
      <Checkbox
        id="app-named-layers"
        label="Application-named layers"
        description="Merge root files such as {app}.yml and {app}-{profile}.yml into the effective configuration. Preview the result on the Effective page before enabling this for running applications."
        isChecked={appNamedLayers}
        onChange={(_, checked) => setAppNamedLayers(checked)}
      />
      <DefaultRolloutFields draft={rollout} onChange={setRollout} />
      <FormFieldGroup
        header={<FormFieldGroupHeader titleText={{ text: "History", id: "namespace-history" }} />}
      >
        {numbers.map(([label, id, value, set, placeholder]) => (
          <FormGroup key={id} label={label} fieldId={id}>
            <TextInput
              id={id}
              type="number"
              min={1}
              placeholder={placeholder}
              value={value}
              onChange={(_, next) => set(next)}
            />
          </FormGroup>
        ))}
      </FormFieldGroup>
      <FormFieldGroup
        header={
          <FormFieldGroupHeader titleText={{ text: "Change control", id: "namespace-changes" }} />
        }
      >
        <FormGroup label="Required approvals" fieldId="approvals">
          <TextInput
            id="approvals"
            type="number"
            min={0}
            value={approvals}
            onChange={(_, next) => setApprovals(next)}
          />
        </FormGroup>
        <Checkbox
          id="require-canary"
          label="Require the canary"
          description="Refuse direct writes that would skip the default rollout, unless they decline it explicitly."
          isChecked={requireCanary}
          onChange={(_, checked) => setRequireCanary(checked)}
        />
        <Freezes windows={freezes} onChange={setFreezes} />
      </FormFieldGroup>
      {newer && (
        <div ref={reveal}>
          <ConcurrentChange
            action="Keep my changes"
            onAcknowledge={() => {
              saving.reset();
              conflict.accept();
            }}
          >
            Nothing was saved. If you save again, only the settings that you edited change.
          </ConcurrentChange>
        </div>
      )}
    </FormDialog>
  );
}
