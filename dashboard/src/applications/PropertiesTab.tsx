import { Alert, Checkbox, FormSelect, FormSelectOption, Skeleton } from "@patternfly/react-core";
import { useNamespaces } from "../api/namespaces";
import { resourceIn, usePermissions } from "../api/permissions";
import { useApplications, type Configuration } from "./effective/api";
import { SourceLink } from "./effective/SourceLink";
import { ProblemAlert } from "../ui/Loaded";
import { useUrlState } from "../ui/useUrlState";
import { profileName, useConfigurations, type Application } from "./api";
import { PropertyMatrix } from "./PropertyMatrix";

const PROFILES_SHOWN_DEFAULT = 4;

/** Selects the profiles and namespaces to compare, and loads their configurations. */
export function PropertiesTab({
  namespace,
  application,
}: {
  namespace: string;
  application: Application;
}) {
  const { can } = usePermissions();
  const [other, setOther] = useUrlState("compare");
  const namespaces = [...new Set([namespace, other || namespace])];
  const comparable = useNamespaces().data?.filter(
    ({ name }) => name !== namespace && can("read", resourceIn(name, "configs")),
  );
  const counterpart = useApplications(other || namespace).data?.applications.find(
    ({ name }) => name === application.name,
  );
  const known = [...new Set(["", ...application.profiles, ...(counterpart?.profiles ?? [])])];
  const [selection, setSelection] = useUrlState(
    "profiles",
    known.slice(0, PROFILES_SHOWN_DEFAULT).join(),
  );
  const selected = new Set(selection.split(","));
  const profiles = [...new Set([...known, ...selected])];

  const scopes = [...selected].flatMap((profile) =>
    namespaces.map((each) => ({
      namespace: each,
      profile,
      title: other ? `${each} · ${profileName(profile)}` : profileName(profile),
    })),
  );
  const queries = useConfigurations(application.name, scopes);
  const columns = scopes.flatMap((scope, index) => {
    const configuration = queries[index]?.data;
    return configuration ? [{ ...configuration, ...scope }] : [];
  });

  return (
    <div className="application-stack">
      <div className="application-bar">
        <div className="application-bar" role="group" aria-label="Profiles">
          <b>Profiles</b>
          {profiles.map((profile) => (
            <Checkbox
              key={profile}
              id={`profile-${profile}`}
              label={profileName(profile)}
              isChecked={selected.has(profile)}
              onChange={(_, checked) =>
                setSelection(
                  profiles
                    .filter((each) => (each === profile ? checked : selected.has(each)))
                    .join(),
                )
              }
            />
          ))}
        </div>
        <FormSelect
          aria-label="Compare with namespace"
          value={other}
          onChange={(_, name) => setOther(name)}
        >
          <FormSelectOption value="" label="Compare with namespace…" />
          {comparable?.map(({ name }) => (
            <FormSelectOption key={name} value={name} label={`Compare with ${name}`} />
          ))}
        </FormSelect>
      </div>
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
      {namespaces.map((each) => (
        <SkippedItems
          key={each}
          namespace={each}
          configurations={columns.filter((column) => column.namespace === each)}
        />
      ))}
      {queries.some(({ isPending }) => isPending) && <Skeleton screenreaderText="Loading" />}
      {columns.length > 0 && (
        <PropertyMatrix
          columns={columns}
          baseline={other ? `namespace ${namespace}` : "the first column"}
        />
      )}
    </div>
  );
}

/** Items missing from every column, such as label variants and secrets that the user cannot reveal. */
function SkippedItems({
  namespace,
  configurations,
}: {
  namespace: string;
  configurations: readonly Configuration[];
}) {
  const reasons = new Map(
    configurations.flatMap(({ ignored }) => ignored.map(({ item, reason }) => [item, reason])),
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
