import { Button, Switch } from "@patternfly/react-core";
import { useMemo, useState } from "react";
import { useParams, useSearchParams } from "react-router";
import { Find } from "../ui/Find";
import { Loaded } from "../ui/Loaded";
import { NamespaceStatus } from "../ui/NamespaceStatus";
import { counted } from "../ui/numbers";
import { Screen } from "../ui/Page";
import { Teach } from "../ui/Teach";
import { useUrlChange, useUrlState } from "../ui/useUrlState";
import { useApplications, useEffective, type Asked, type Configuration } from "./api";
import { AppNamedLayers } from "./AppNamedLayers";
import { AskedFields } from "./AskedFields";
import { compared } from "./compared";
import "./effective.css";
import { KeyPanel } from "./KeyPanel";
import { Made } from "./Made";
import { Differences, Properties } from "./Properties";
import { matches } from "./search";

/** The URL parameters of the two compared configurations. */
const OTHER = { app: "app2", profile: "profile2", labels: "labels2" } as const;
const ONE = { app: "app", profile: "profile", labels: "labels" } as const;

/** Reads a selection from the URL, and returns it with its setter. */
function useAsked(names: Readonly<Record<keyof Asked, string>>) {
  const [parameters] = useSearchParams();
  const changeUrl = useUrlChange();
  const [app, profile, labels] = [names.app, names.profile, names.labels].map(
    (name) => parameters.get(name) ?? "",
  ) as [string, string, string];
  const change = (field: keyof Asked, value: string) =>
    changeUrl((address) => {
      // An empty application parameter stays in the URL, because it keeps the comparison open.
      if (value === "" && field !== "app") address.delete(names[field]);
      else address.set(names[field], value);
    });
  const asked = useMemo(() => ({ app, profile, labels }), [app, profile, labels]);
  return [asked, change] as const;
}

function nameOf({ app, profile, labels }: Asked): string {
  return [app, profile, labels].filter((part) => part !== "").join(" · ");
}

/** Shows an application's merged configuration and the source of each value. */
export function EffectivePage() {
  const { namespace = "" } = useParams();
  const [one, changeOne] = useAsked(ONE);
  const [other, changeOther] = useAsked(OTHER);
  const [search, setSearch] = useUrlState("search");
  const [key, setKey] = useUrlState("key");
  const [parameters] = useSearchParams();
  const changeUrl = useUrlChange();
  const isComparing = parameters.has(OTHER.app);
  const left = useEffective(namespace, one);
  const right = useEffective(namespace, isComparing ? other : undefined);

  const compare = () =>
    changeUrl((address) => {
      for (const field of ["app", "profile", "labels"] as const) {
        if (isComparing || one[field] === "") address.delete(OTHER[field]);
        else address.set(OTHER[field], one[field]);
      }
    });

  return (
    <Screen
      title="Effective configuration"
      labels={<NamespaceStatus name={namespace} />}
      actions={
        one.app !== "" && (
          <Button variant="secondary" onClick={compare}>
            {isComparing ? "Stop comparing" : "Compare"}
          </Button>
        )
      }
    >
      <div className={isComparing ? "effective-sides" : ""}>
        <AskedFields
          of={isComparing ? "Left" : "Selection"}
          asked={one}
          namespace={namespace}
          onChange={changeOne}
        />
        {isComparing && (
          <AskedFields of="Right" asked={other} namespace={namespace} onChange={changeOther} />
        )}
      </div>
      {one.app !== "" && left.data && <AppNamedLayers configuration={left.data} asked={one} />}
      <div className={key === "" ? "" : "effective-beside"}>
        {one.app === "" ? (
          <NoApp namespace={namespace} onApp={(app) => changeOne("app", app)} onKey={setKey} />
        ) : (
          <Shown
            left={left}
            right={isComparing && other.app !== "" ? right : undefined}
            names={[nameOf(one), nameOf(other)]}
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
              one.app === "" ? undefined : left.data?.properties.find((each) => each.key === key)
            }
            onClose={() => setKey("")}
          />
        )}
      </div>
    </Screen>
  );
}

type Found = ReturnType<typeof useEffective>;

function Shown({
  left,
  right,
  names,
  search,
  onSearch,
  onKey,
}: {
  left: Found;
  right: Found | undefined;
  names: readonly [string, string];
  search: string;
  onSearch: (words: string) => void;
  onKey: (key: string) => void;
}) {
  // The previous result stays, dimmed, while the new one loads.
  const isOld = left.isPlaceholderData || right?.isPlaceholderData;
  return (
    <div aria-busy={isOld}>
      <div className="effective-find">
        <Find label="Search keys and values" value={search} onChange={onSearch} />
      </div>
      <Loaded query={left}>
        {(configuration) =>
          right === undefined ? (
            <One configuration={configuration} search={search} onKey={onKey} />
          ) : (
            <Loaded query={right}>
              {(other) => (
                <Both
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

function One({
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
      <Teach
        title="No configuration for this application"
        curl={`curl -X PUT $api/namespaces/${encodeURIComponent(configuration.namespace)}/configs/${configuration.app}/application.yaml --data-binary 'timeout: 5'`}
      >
        No shared or application-specific item applies. Publish one to get started:
      </Teach>
    );
  }
  return (
    <>
      <Made configuration={configuration} />
      <Properties configuration={configuration} properties={found} onKey={onKey} />
      <p className="effective-count" role="status">
        {counted(found.length, "property", "properties")}
      </p>
    </>
  );
}

function Both({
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
  const rows = useMemo(() => compared(left.properties, right.properties), [left, right]);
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
            : counted(differing.length, "key differs", "keys differ")}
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

function NoApp({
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
    <Teach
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
        <Find label="Property key" value={typed} onChange={setTyped} />
        <Button type="submit" variant="secondary" isDisabled={typed.trim() === ""}>
          Find usages
        </Button>
      </form>
    </Teach>
  );
}
