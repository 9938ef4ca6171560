import { Button, Switch } from "@patternfly/react-core";
import { useMemo, useState } from "react";
import { useParams, useSearchParams } from "react-router";
import { SearchField } from "../../ui/SearchField";
import { Loaded } from "../../ui/Loaded";
import { NamespaceStatus } from "../../ui/NamespaceStatus";
import { formatCount } from "../../ui/numbers";
import { Screen } from "../../ui/Screen";
import { EmptyHelp } from "../../ui/EmptyHelp";
import { useUrlChange, useUrlState } from "../../ui/useUrlState";
import { useApplications, useEffective, type ConfigSelection, type Configuration } from "./api";
import { AppNamedLayers } from "./AppNamedLayers";
import { SelectionFields } from "./SelectionFields";
import { compareProperties } from "./compare";
import "./effective.css";
import { KeyPanel } from "./KeyPanel";
import { Layers } from "./Layers";
import { Differences, Properties } from "./Properties";
import { matches } from "./search";

/** The URL parameters of the two compared configurations. */
const RIGHT_PARAMS = { app: "app2", profile: "profile2", labels: "labels2" } as const;
const LEFT_PARAMS = { app: "app", profile: "profile", labels: "labels" } as const;

/** Reads a selection from the URL, and returns it with its setter. */
function useSelection(names: Readonly<Record<keyof ConfigSelection, string>>) {
  const [parameters] = useSearchParams();
  const changeUrl = useUrlChange();
  const [app, profile, labels] = [names.app, names.profile, names.labels].map(
    (name) => parameters.get(name) ?? "",
  ) as [string, string, string];
  const change = (field: keyof ConfigSelection, value: string) =>
    changeUrl((params) => {
      // An empty application parameter stays in the URL, because it keeps the comparison open.
      if (value === "" && field !== "app") params.delete(names[field]);
      else params.set(names[field], value);
    });
  const selection = useMemo(() => ({ app, profile, labels }), [app, profile, labels]);
  return [selection, change] as const;
}

function nameOf({ app, profile, labels }: ConfigSelection): string {
  return [app, profile, labels].filter((part) => part !== "").join(" · ");
}

/** Shows an application's merged configuration and the source of each value. */
export function EffectivePage() {
  const { namespace = "" } = useParams();
  const [leftSelection, changeLeft] = useSelection(LEFT_PARAMS);
  const [rightSelection, changeRight] = useSelection(RIGHT_PARAMS);
  const [search, setSearch] = useUrlState("search");
  const [key, setKey] = useUrlState("key");
  const [parameters] = useSearchParams();
  const changeUrl = useUrlChange();
  const isComparing = parameters.has(RIGHT_PARAMS.app);
  const left = useEffective(namespace, leftSelection);
  const right = useEffective(namespace, isComparing ? rightSelection : undefined);

  const compare = () =>
    changeUrl((params) => {
      for (const field of ["app", "profile", "labels"] as const) {
        if (isComparing || leftSelection[field] === "") params.delete(RIGHT_PARAMS[field]);
        else params.set(RIGHT_PARAMS[field], leftSelection[field]);
      }
    });

  return (
    <Screen
      title="Effective configuration"
      labels={<NamespaceStatus name={namespace} />}
      actions={
        leftSelection.app !== "" && (
          <Button variant="secondary" onClick={compare}>
            {isComparing ? "Stop comparing" : "Compare"}
          </Button>
        )
      }
    >
      <div className={isComparing ? "effective-sides" : ""}>
        <SelectionFields
          groupLabel={isComparing ? "Left" : "Selection"}
          selection={leftSelection}
          namespace={namespace}
          onChange={changeLeft}
        />
        {isComparing && (
          <SelectionFields
            groupLabel="Right"
            selection={rightSelection}
            namespace={namespace}
            onChange={changeRight}
          />
        )}
      </div>
      {leftSelection.app !== "" && left.data && (
        <AppNamedLayers configuration={left.data} selection={leftSelection} />
      )}
      <div className={key === "" ? "" : "effective-beside"}>
        {leftSelection.app === "" ? (
          <ApplicationPrompt
            namespace={namespace}
            onApp={(app) => changeLeft("app", app)}
            onKey={setKey}
          />
        ) : (
          <Results
            left={left}
            right={isComparing && rightSelection.app !== "" ? right : undefined}
            names={[nameOf(leftSelection), nameOf(rightSelection)]}
            search={search}
            onSearch={setSearch}
            onKey={setKey}
          />
        )}
        {key !== "" && (
          <KeyPanel
            key={key}
            namespace={namespace}
            name={key}
            property={
              leftSelection.app === ""
                ? undefined
                : left.data?.properties.find((each) => each.key === key)
            }
            onClose={() => setKey("")}
          />
        )}
      </div>
    </Screen>
  );
}

type EffectiveQuery = ReturnType<typeof useEffective>;

function Results({
  left,
  right,
  names,
  search,
  onSearch,
  onKey,
}: {
  left: EffectiveQuery;
  right: EffectiveQuery | undefined;
  names: readonly [string, string];
  search: string;
  onSearch: (search: string) => void;
  onKey: (key: string) => void;
}) {
  // The previous result stays, dimmed, while the new one loads.
  const isStale = left.isPlaceholderData || right?.isPlaceholderData;
  return (
    <div aria-busy={isStale}>
      <div className="effective-find">
        <SearchField label="Search keys and values" value={search} onChange={onSearch} />
      </div>
      <Loaded query={left}>
        {(configuration) =>
          right === undefined ? (
            <SingleConfiguration configuration={configuration} search={search} onKey={onKey} />
          ) : (
            <Loaded query={right}>
              {(other) => (
                <ComparedConfigurations
                  left={configuration}
                  right={other}
                  names={names}
                  search={search}
                  onKey={onKey}
                />
              )}
            </Loaded>
          )
        }
      </Loaded>
    </div>
  );
}

function SingleConfiguration({
  configuration,
  search,
  onKey,
}: {
  configuration: Configuration;
  search: string;
  onKey: (key: string) => void;
}) {
  const found = configuration.properties.filter((property) => matches(property, search));
  if (configuration.layers.length === 0 && configuration.ignored.length === 0) {
    return (
      <EmptyHelp
        title="No configuration for this application"
        curl={`curl -X PUT $api/namespaces/${encodeURIComponent(configuration.namespace)}/configs/${configuration.app}/application.yaml --data-binary 'timeout: 5'`}
      >
        No shared or application-specific item applies. Publish one to get started:
      </EmptyHelp>
    );
  }
  return (
    <>
      <Layers configuration={configuration} />
      <Properties configuration={configuration} properties={found} onKey={onKey} />
      <p className="effective-count" role="status">
        {formatCount(found.length, "property", "properties")}
      </p>
    </>
  );
}

function ComparedConfigurations({
  left,
  right,
  names,
  search,
  onKey,
}: {
  left: Configuration;
  right: Configuration;
  names: readonly [string, string];
  search: string;
  onKey: (key: string) => void;
}) {
  const [only, setOnly] = useUrlState("only");
  const rows = useMemo(() => compareProperties(left.properties, right.properties), [left, right]);
  const differing = rows.filter(({ kind }) => kind !== "same");
  const found = (only === "" ? rows : differing).filter((row) =>
    [row.left, row.right].some((property) => property && matches(property, search)),
  );
  return (
    <>
      <div className="effective-find">
        <span role="status">
          {differing.length === 0
            ? "No differences"
            : formatCount(differing.length, "key differs", "keys differ")}
        </span>
        <Switch
          label="Differences only"
          isChecked={only !== ""}
          onChange={(_, checked) => setOnly(checked ? "differing" : "")}
        />
      </div>
      <Differences rows={found} names={names} onKey={onKey} />
    </>
  );
}

function ApplicationPrompt({
  namespace,
  onApp,
  onKey,
}: {
  namespace: string;
  onApp: (app: string) => void;
  onKey: (key: string) => void;
}) {
  const [typed, setTyped] = useState("");
  const apps = useApplications(namespace).data?.applications.map(({ name }) => name) ?? [];
  return (
    <EmptyHelp
      title="Select an application"
      curl={`curl "$api/namespaces/${encodeURIComponent(namespace)}/effective/${apps[0] ?? "checkout"}?profile=prod"`}
    >
      <p>
        The effective configuration merges shared, application, profile and label-specific items.
        Each value links to the item that defines it.
      </p>
      <p className="effective-apps">
        {apps.slice(0, 12).map((app) => (
          <Button key={app} variant="secondary" onClick={() => onApp(app)}>
            {app}
          </Button>
        ))}
      </p>
      <form
        className="effective-apps"
        onSubmit={(event) => {
          event.preventDefault();
          onKey(typed.trim());
        }}
      >
        <SearchField label="Property key" value={typed} onChange={setTyped} />
        <Button type="submit" variant="secondary" isDisabled={typed.trim() === ""}>
          Find usages
        </Button>
      </form>
    </EmptyHelp>
  );
}
