import { Button, Form, FormGroup, TextArea, TextInput } from "@patternfly/react-core";
import { useState } from "react";
import { call, type Schemas } from "../api/http";
import { ConfirmByName } from "../ui/ConfirmByName";
import { Hint } from "../ui/Hint";
import { Loaded } from "../ui/Loaded";
import { notify } from "../ui/notices";
import { SERVICE, useCanOnService, useSaveSettings, useSettings, type Settings } from "./api";
import type { ServiceName } from "../api/instances";
import { SaveBar, useDraft } from "./draft";
import { readMetadata, writeMetadata } from "./metadata";

const DEFAULT_PERCENT = 50;

/** Edits a service's owner, metadata and protection settings. */
export function SettingsTab({ name }: { name: ServiceName }) {
  const settings = useSettings(name);
  return (
    <Loaded query={settings}>{(stored) => <SettingsForm name={name} stored={stored} />}</Loaded>
  );
}

interface Fields {
  readonly owner: string;
  readonly description: string;
  readonly metadata: string;
  readonly percent: string;
  readonly minutes: string;
  readonly failoverBelow: string;
}

function fieldsOf(settings: Settings): Fields {
  return {
    owner: settings.owner,
    description: settings.description,
    metadata: writeMetadata(settings.metadata),
    percent: String(Math.round(1000 * settings.protectionThreshold) / 10),
    minutes: String(Math.round((10 * settings.protectionMaxSeconds) / 60) / 10),
    failoverBelow: String(settings.failoverBelow),
  };
}

/**
 * Returns the settings that differ from the stored ones. The others are left out, because the form
 * rounds some of them and cannot tell a default threshold from a chosen one.
 */
function changesOf(fields: Fields, stored: Fields): Schemas["ServiceBody"] {
  const ifChanged = <T,>(field: keyof Fields, value: T) =>
    fields[field] === stored[field] ? undefined : value;
  const percent = Number(fields.percent);
  return {
    owner: ifChanged("owner", fields.owner),
    description: ifChanged("description", fields.description),
    metadata: ifChanged("metadata", readMetadata(fields.metadata)),
    // Null restores the default. A threshold of 0.5 would also apply to one or two failures.
    protectionThreshold: ifChanged("percent", percent === DEFAULT_PERCENT ? null : percent / 100),
    protectionMaxSeconds: ifChanged("minutes", Math.round(60 * Number(fields.minutes))),
    failoverBelow: ifChanged("failoverBelow", Number(fields.failoverBelow)),
  };
}

function SettingsForm({ name, stored }: { name: ServiceName; stored: Settings }) {
  const draft = useDraft(fieldsOf(stored), stored.revision);
  const saving = useSaveSettings(name, SERVICE);
  const [resetting, setResetting] = useState(false);
  const canWrite = useCanOnService("write", name);
  const readOnly = !canWrite && { readOnlyVariant: "default" as const };
  const fields = draft.value;
  const edit = (part: Partial<Fields>) => draft.edit({ ...fields, ...part });
  // An empty field would be saved as 0, which switches the failover off.
  const isFailoverValid = /^\d+$/.test(fields.failoverBelow);
  const save = () =>
    saving.mutate(
      { body: changesOf(fields, fieldsOf(stored)), ifRevision: draft.revision },
      {
        onSuccess: () => {
          draft.discard();
          notify(`Settings saved for ${name.service}`);
        },
      },
    );
  return (
    <Form className="services-settings" onSubmit={(event) => event.preventDefault()}>
      <FormGroup label="Owner" fieldId="service-owner">
        <TextInput
          id="service-owner"
          {...readOnly}
          value={fields.owner}
          placeholder="team-cart"
          onChange={(_, owner) => edit({ owner })}
        />
      </FormGroup>
      <FormGroup label="Description" fieldId="service-description">
        <TextInput
          id="service-description"
          {...readOnly}
          value={fields.description}
          onChange={(_, description) => edit({ description })}
        />
      </FormGroup>
      <FormGroup label="Metadata" fieldId="service-metadata">
        <TextArea
          id="service-metadata"
          {...readOnly}
          className="muster-mono"
          resizeOrientation="vertical"
          rows={3}
          value={fields.metadata}
          placeholder="tier=1"
          onChange={(_, metadata) => edit({ metadata })}
        />
        <Hint>One key=value pair per line.</Hint>
      </FormGroup>
      <FormGroup label="Protection threshold (%)" fieldId="service-threshold">
        <TextInput
          id="service-threshold"
          {...readOnly}
          type="number"
          min={0}
          max={100}
          className="services-weight"
          value={fields.percent}
          onChange={(_, percent) => edit({ percent })}
        />
        <Hint>
          If more than this percentage of instances stop sending heartbeats at once, discovery keeps
          returning the last healthy instances. 100 disables protection.
        </Hint>
      </FormGroup>
      <FormGroup label="Maximum protection time (minutes)" fieldId="service-protection">
        <TextInput
          id="service-protection"
          {...readOnly}
          type="number"
          min={0}
          className="services-weight"
          value={fields.minutes}
          onChange={(_, minutes) => edit({ minutes })}
        />
      </FormGroup>
      <FormGroup label="Fail over below (instances)" fieldId="service-failover">
        <TextInput
          id="service-failover"
          {...readOnly}
          type="number"
          min={0}
          className="services-weight"
          value={fields.failoverBelow}
          validated={isFailoverValid ? "default" : "error"}
          onChange={(_, failoverBelow) => edit({ failoverBelow })}
        />
        <Hint>
          Consumers also get other regions' instances while fewer than this many serve here. 0
          disables failover.
        </Hint>
      </FormGroup>
      {canWrite && (
        <SaveBar draft={draft} saving={saving} disabled={!isFailoverValid} onSave={save} />
      )}
      {canWrite && stored.revision > 0 && !draft.edited && (
        <div>
          <Button variant="link" isDanger isInline onClick={() => setResetting(true)}>
            Reset to defaults
          </Button>
        </div>
      )}
      {resetting && (
        <ConfirmByName
          title="Reset service settings?"
          name={name.service}
          action="Reset"
          revision={stored.revision}
          changesSince={() => <CurrentSettings settings={stored} />}
          onConfirm={async (ifRevision) => {
            await call("DELETE", SERVICE, { path: name, ifRevision });
            notify(`Settings reset for ${name.service}`);
          }}
          onClose={() => setResetting(false)}
        >
          <p>
            This resets the owner, description, metadata, protection and failover settings, and
            weights. Instances stay registered.
          </p>
        </ConfirmByName>
      )}
    </Form>
  );
}

/** Summarizes the stored settings. */
function CurrentSettings({ settings }: { settings: Settings }) {
  const { owner, description, metadata, percent, minutes, failoverBelow } = fieldsOf(settings);
  const set: readonly (readonly [string, string])[] = [
    ["Owner", owner],
    ["Description", description],
    ["Metadata", metadata.replaceAll("\n", ", ")],
    ["Protection", `threshold ${percent}%, up to ${minutes} minutes`],
    ["Fail over below", failoverBelow],
    ["Weights", settings.weights.map(({ where, weight }) => `${where}: ${weight}`).join(", ")],
  ];
  return (
    <>
      Current settings:
      <ul>
        {set
          .filter(([, value]) => value !== "")
          .map(([field, value]) => (
            <li key={field}>
              {field}: {value}
            </li>
          ))}
      </ul>
    </>
  );
}
