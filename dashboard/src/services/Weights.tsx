import { Alert, Button } from "@patternfly/react-core";
import BalanceIcon from "@patternfly/react-icons/dist/esm/icons/balance-scale-icon";
import { Loaded } from "../ui/Loaded";
import { notify } from "../ui/notices";
import { EmptyHelp, inCommand } from "../ui/EmptyHelp";
import { useDebounced } from "../ui/useDebounced";
import {
  SERVICE,
  useCanOnService,
  useSaveSettings,
  useSelectorMatches,
  useSettings,
  type Settings,
  type Weight,
} from "./api";
import { useInstances, type Instance, type ServiceName } from "../api/instances";
import { SaveBar, useDraft } from "./draft";
import { TrafficSplit } from "./TrafficSplit";
import { countFirstMatches, distinct, trafficFractions, type Traffic } from "./traffic";
import { WeightTable } from "./WeightTable";

const WEIGHTS_MAX = 16;
const DEBOUNCE_MILLIS = 300;

/** Edits the weight overrides that shift traffic for canary and blue-green deployments. */
export function Weights({ name }: { name: ServiceName }) {
  const settings = useSettings(name);
  const all = useInstances(name);
  return (
    <Loaded query={settings}>
      {(stored) => (
        <Loaded query={all}>
          {({ instances }) => <Editor name={name} stored={stored} instances={instances} />}
        </Loaded>
      )}
    </Loaded>
  );
}

function Editor({
  name,
  stored,
  instances,
}: {
  name: ServiceName;
  stored: Settings;
  instances: readonly Instance[];
}) {
  const draft = useDraft<readonly Weight[]>(stored.weights, stored.revision);
  const saving = useSaveSettings(name, `${SERVICE}/weights`);
  const canWrite = useCanOnService("write", name);
  const weights = draft.value;
  const traffic = useTraffic(name, useSettledSelectors(weights), stored.weights);
  const versions = distinct(instances, ({ version }) => version ?? []);

  if (weights.length === 0 && !draft.edited) {
    return (
      <EmptyHelp
        title="No weight overrides"
        icon={BalanceIcon}
        curl={`curl -X PUT $api/namespaces/${name.namespace}/services/${inCommand(name.service)}/weights -H 'Content-Type: application/json' -d '{"weights": [{"where": "version=2.1", "weight": 10}, {"where": "version=2.0", "weight": 90}]}'`}
      >
        <p>
          Instances use their registered weight. Override it by selector to shift traffic for a
          canary or blue-green deployment.
        </p>
        {canWrite && (
          <div className="muster-bar services-begin">
            {versions.length > 1 && (
              <Button
                onClick={() =>
                  draft.edit(
                    versions
                      .slice(0, WEIGHTS_MAX)
                      .map((version) => ({ where: `version=${quoted(version)}`, weight: 1 })),
                  )
                }
              >
                Split by version
              </Button>
            )}
            <Button variant="secondary" onClick={() => draft.edit([{ where: "", weight: 1 }])}>
              Add selector
            </Button>
          </div>
        )}
      </EmptyHelp>
    );
  }
  if (!canWrite) return <WeightTable weights={weights} traffic={traffic} />;
  return (
    <div className="services-weights">
      <TrafficSplit weights={weights} traffic={traffic} onChange={draft.edit} />
      <WeightTable weights={weights} traffic={traffic} onChange={draft.edit} />
      <Button
        variant="link"
        isInline
        isDisabled={weights.length >= WEIGHTS_MAX}
        onClick={() => draft.edit([...weights, { where: "", weight: 1 }])}
      >
        Add selector
      </Button>
      {draft.edited && traffic.takesAllOut && (
        <Alert
          isInline
          isPlain
          component="p"
          variant="warning"
          title="With these weights, no instance gets traffic"
        />
      )}
      <SaveBar
        draft={draft}
        saving={saving}
        disabled={weights.some(({ where }) => where.trim() === "")}
        onSave={() =>
          saving.mutate(
            { body: { weights: [...weights] }, ifRevision: draft.revision },
            {
              onSuccess: () => {
                draft.discard();
                notify("Weights saved");
              },
            },
          )
        }
      />
    </div>
  );
}

/** Returns the rules with the selectors as they were when the user last paused in typing. */
function useSettledSelectors(weights: readonly Weight[]): Weight[] {
  const typed = weights.map(({ where }) => where.trim()).join("\n");
  const settled = useDebounced(typed, DEBOUNCE_MILLIS).split("\n");
  return weights.map((rule, index) => ({ ...rule, where: settled[index] ?? "" }));
}

/** Quotes a selector value unless it is a plain word. */
function quoted(value: string): string {
  return /^[\w.-]+$/.test(value) ? value : JSON.stringify(value);
}

function useTraffic(
  name: ServiceName,
  weights: readonly Weight[],
  stored: readonly Weight[],
): Traffic {
  // The empty selector matches every instance.
  const selectors = [...new Set(["", ...[...weights, ...stored].map(({ where }) => where)])];
  const queries = useSelectorMatches(name, selectors);
  const instances = queries[0]?.data ?? [];
  const matchedIds = (where: string) =>
    new Set(where === "" ? [] : queries[selectors.indexOf(where)]?.data?.map(({ id }) => id));
  const matches = weights.map(({ where }) => matchedIds(where));
  const counts = countFirstMatches(matches);
  const others = instances.filter((each) => !matches.some((ids) => ids.has(each.id)));
  // The API does not return an instance's registered weight while a stored selector overrides it.
  const overridden = stored.map(({ where }) => matchedIds(where));
  const isKnown = !others.some(({ id }) => overridden.some((ids) => ids.has(id)));
  const rest = others.reduce((sum, { weight }) => sum + weight, 0);
  const parts = trafficFractions([...weights, { where: "", weight: rest }], [...counts, 1]);
  return {
    counts,
    shares: weights.map((_, index) => (isKnown ? parts[index] : undefined)),
    problems: weights.map(({ where }) => queries[selectors.indexOf(where)]?.error?.message),
    others: others.length,
    takesAllOut:
      isKnown &&
      instances.length > 0 &&
      queries.every(({ data }) => data !== undefined) &&
      parts.every((part) => part === 0),
  };
}
