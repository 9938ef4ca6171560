import {
  Alert,
  Checkbox,
  ExpandableSection,
  FormSelect,
  FormSelectOption,
  Label,
  Skeleton,
} from "@patternfly/react-core";
import { useNamespaces } from "../../api/namespaces";
import { resourceIn, usePermissions } from "../../api/permissions";
import { EmptyHelp, inCommand } from "../../ui/EmptyHelp";
import { ProblemAlert } from "../../ui/Loaded";
import { usePendingChange } from "../../ui/pending/store";
import { useUrlState } from "../../ui/useUrlState";
import { useApplication, type Application } from "../api";
import { AddColumn } from "./AddColumn";
import { useCanaryConfigurations, useConfigurations, type Configuration } from "./api";
import { AppNamedLayers } from "./AppNamedLayers";
import { encodeColumn, titleOf, useColumns } from "./columns";
import { Layers } from "./Layers";
import { canaryChanges } from "./matrix";
import { PropertyMatrix } from "./PropertyMatrix";
import { SourceLink } from "./SourceLink";
import "./values.css";

/** Returns an application's profiles, and the combinations that its processes request. */
function profilesOf(application: Application | null | undefined): string[] {
  const requested = application?.processes.map(({ profiles }) => profiles.join()) ?? [];
  return [...requested.sort(), ...(application?.profiles ?? [])];
}

/** Selects the profiles and namespaces to compare, and loads their configurations. */
export function ValuesTab({
  namespace,
  app,
  application,
}: {
  namespace: string;
  app: string;
  /** Null if the application has neither items nor processes. */
  application: Application | null;
}) {
  const { canWithin } = usePermissions();
  const [other, setOther] = useUrlState("compare");
  const namespaces = [...new Set([namespace, other || namespace])];
  const comparable = useNamespaces().data?.filter(
    ({ name }) => name !== namespace && canWithin("read", resourceIn(name, "configs")),
  );
  const counterpart = useApplication(other || namespace, app).data;
  const { offered, shown, show } = useColumns(app, [application, counterpart].flatMap(profilesOf));

  const scopes = shown.flatMap((selection) =>
    namespaces.map((each) => ({
      ...selection,
      namespace: each,
      title: `${other ? `${each} · ` : ""}${titleOf(selection, app)}`,
    })),
  );
  const queries = useConfigurations(scopes);
  const hasRollout = [application, counterpart].some((each) => each?.rollouts.length);
  const canaries = useCanaryConfigurations(hasRollout ? scopes : []);
  const canaryError = canaries.find(({ error }) => error)?.error;
  const columns = scopes.flatMap((scope, index) => {
    const configuration = queries[index]?.data;
    if (!configuration) return [];
    const { properties } = (canaryError ? undefined : canaries[index]?.data) ?? configuration;
    return [
      { ...configuration, ...scope, canary: canaryChanges(configuration.properties, properties) },
    ];
  });
  const optIn = columns.find(({ ignored }) => ignored.some((each) => each.optIn));
  const isEmpty = columns.every(({ layers, ignored }) => layers.length + ignored.length === 0);

  return (
    <div className="application-stack">
      <div className="application-bar">
        <div className="application-bar" role="group" aria-label="Profiles">
          <b>Profiles</b>
          {offered.map(({ isShown, ...column }) => (
            <Checkbox
              key={encodeColumn(column)}
              id={`column-${encodeColumn(column)}`}
              label={titleOf(column, app)}
              isChecked={isShown}
              isDisabled={isShown && shown.length === 1}
              onChange={(_, checked) => show(column, checked)}
            />
          ))}
          <AddColumn namespace={namespace} app={app} onAdd={(column) => show(column, true)} />
        </div>
        <span className="muster-spacer" />
        {comparable !== undefined && comparable.length > 0 && (
          <FormSelect
            aria-label="Compare with namespace"
            value={other}
            onChange={(_, name) => setOther(name)}
          >
            <FormSelectOption value="" label="Compare with namespace…" />
            {comparable.map(({ name }) => (
              <FormSelectOption key={name} value={name} label={`Compare with ${name}`} />
            ))}
          </FormSelect>
        )}
      </div>
      {optIn && <AppNamedLayers configuration={optIn} selection={optIn} />}
      {queries.map(
        ({ error, refetch }, index) =>
          error && (
            <ProblemAlert
              key={index}
              title={`Could not load the column “${scopes[index]?.title ?? ""}”`}
              problem={error}
              onRetry={() => void refetch()}
            />
          ),
      )}
      {canaryError && (
        <ProblemAlert title="Could not load the canary’s values" problem={canaryError} />
      )}
      {namespaces.map((each) => (
        <SkippedItems
          key={each}
          namespace={each}
          configurations={columns.filter((column) => column.namespace === each)}
        />
      ))}
      {queries.some(({ isPending }) => isPending) && <Skeleton screenreaderText="Loading" />}
      {columns.length > 0 && isEmpty && (
        <EmptyHelp
          title="No file applies to this application"
          curl={`curl -X PUT $ns/configs/${inCommand(app)}/application.yaml --data-binary 'timeout: 5'`}
        >
          Add a property below, or publish a file:
        </EmptyHelp>
      )}
      {columns.length > 0 && (
        <>
          <PropertyMatrix
            namespace={namespace}
            app={app}
            columns={columns}
            baseline={other ? `namespace ${namespace}` : "the first column"}
          />
          <ExpandableSection toggleText="How the files are merged">
            {columns.map((column) => (
              <Layers key={column.title} column={column} />
            ))}
          </ExpandableSection>
        </>
      )}
      {application && <Files namespace={namespace} files={application.files} />}
    </div>
  );
}

const FILES_SHOWN_MAX = 30;

/** Links to the editor of each file that the application reads. */
function Files({ namespace, files }: { namespace: string; files: readonly string[] }) {
  const drafts = new Set(usePendingChange(namespace)?.drafts.map(({ item }) => item));
  return (
    files.length > 0 && (
      <div className="application-bar" role="group" aria-label="Files">
        <b>Files</b>
        {files.slice(0, FILES_SHOWN_MAX).map((item) => (
          <span key={item}>
            <SourceLink namespace={namespace} item={item} />{" "}
            {drafts.has(item) && (
              <Label isCompact color="blue">
                draft
              </Label>
            )}
          </span>
        ))}
        {files.length > FILES_SHOWN_MAX && `and ${files.length - FILES_SHOWN_MAX} more`}
      </div>
    )
  );
}

/** Items missing from every column, such as label variants and secrets that the user cannot reveal. */
function SkippedItems({
  namespace,
  configurations,
}: {
  namespace: string;
  configurations: readonly Pick<Configuration, "ignored" | "layers">[];
}) {
  const reasons = new Map(
    configurations.flatMap(({ ignored }) =>
      ignored.filter(({ optIn }) => !optIn).map(({ item, reason }) => [item, reason]),
    ),
  );
  for (const { item } of configurations.flatMap(({ layers }) => layers)) reasons.delete(item);
  if (reasons.size === 0) return null;
  return (
    <Alert
      isInline
      component="p"
      variant="info"
      title={`Items of ${namespace} that are not included`}
    >
      {[...reasons].map(([item, reason]) => (
        <p key={item}>
          <SourceLink namespace={namespace} item={item} />: {reason}
        </p>
      ))}
    </Alert>
  );
}
