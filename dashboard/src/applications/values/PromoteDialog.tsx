import { Alert, FormGroup, FormSelect, FormSelectOption } from "@patternfly/react-core";
import { useState } from "react";
import { formatList } from "../../ui/numbers";
import type { PlanRequest, Transfer } from "../../ui/plan/api";
import { PlanDialog } from "../../ui/plan/PlanDialog";
import type { ValueColumn } from "./api";
import { keysByItem, obstaclesOf, type Obstacle } from "./promotion";

/** Promotes picked keys or whole items from one of two compared namespaces to the other. */
export function PromoteDialog({
  columns,
  picked,
  targets,
  onClose,
}: {
  columns: readonly ValueColumn[];
  picked: ReadonlySet<string>;
  /** The compared namespaces that the user may publish to. The last one is preselected. */
  targets: readonly string[];
  onClose: () => void;
}) {
  const sourceOf = (to: string) => columns.find((each) => each.namespace !== to)?.namespace ?? "";
  const [target, setTarget] = useState(targets.at(-1) ?? "");
  const [choices, setChoices] = useState<ReadonlyMap<string, string>>(new Map());
  const source = sourceOf(target);
  const candidates = [...keysByItem(columns, source, picked)].map(([name, documents]) => ({
    name,
    documents: [...documents].map(([document, keys]) => ({ name, document, keys: [...keys] })),
    keys: [...new Set([...documents.values()].flatMap((keys) => [...keys]))],
    choice: choices.get(name) ?? (documents.size > 0 ? "keys" : ""),
  }));
  const items = candidates
    .filter(({ choice }) => choice !== "")
    .flatMap(({ name, documents, choice }) => (choice === "keys" ? documents : [{ name }]));
  const obstacles = obstaclesOf(columns, source, picked, items);
  const unexplained = [...picked].filter((key) => !obstacles.some((each) => each.key === key));
  const request: PlanRequest = {
    route: "namespaces/{namespace}/promote",
    path: { namespace: target },
    query: { from: source },
    body: { items },
  };
  return (
    <PlanDialog
      title={`Promote from ${source} to ${target}`}
      action="Promote"
      request={items.length > 0 ? request : undefined}
      notes={(transfer) => (
        <>
          <Obstacles obstacles={obstacles} source={source} />
          <UnchangedKeys transfer={transfer} app={columns[0]?.app ?? ""} picked={unexplained} />
        </>
      )}
      onClose={onClose}
    >
      <FormGroup label="Direction" fieldId="promote-direction">
        <FormSelect
          id="promote-direction"
          value={target}
          onChange={(_, name) => {
            setTarget(name);
            setChoices(new Map());
          }}
        >
          {targets.map((name) => (
            <FormSelectOption key={name} value={name} label={`${sourceOf(name)} → ${name}`} />
          ))}
        </FormSelect>
      </FormGroup>
      {candidates.map(({ name, keys, choice }, index) => (
        <FormGroup key={name} label={name} fieldId={`promote-item-${index}`}>
          <FormSelect
            id={`promote-item-${index}`}
            value={choice}
            onChange={(_, value) => setChoices(new Map(choices).set(name, value))}
          >
            <FormSelectOption value="" label="Leave as it is" />
            {keys.length > 0 && (
              <FormSelectOption value="keys" label={`Only ${formatList(keys)}`} />
            )}
            <FormSelectOption value="item" label="Whole item" />
          </FormSelect>
        </FormGroup>
      ))}
      <p className="plan-full-width muster-subtle">
        Only the selected items and keys change. Secrets are never promoted.
      </p>
    </PlanDialog>
  );
}

function Obstacles({ obstacles, source }: { obstacles: readonly Obstacle[]; source: string }) {
  if (obstacles.length === 0) return null;
  return (
    <Alert
      isInline
      component="p"
      variant="warning"
      title={`Not every value will be as in ${source}`}
    >
      <ul className="plan-messages" aria-label="Obstacles" tabIndex={0}>
        {obstacles.map(({ text }) => (
          <li key={text}>{text}</li>
        ))}
      </ul>
    </Alert>
  );
}

/** Warns about picked keys whose effective value the plan does not change. */
function UnchangedKeys({
  transfer: { namespace, applications, applicationsTruncated },
  app,
  picked,
}: {
  transfer: Transfer;
  app: string;
  picked: readonly string[];
}) {
  const changes = applications.filter(({ name }) => name === app);
  const isComplete =
    !applicationsTruncated &&
    changes.every(
      ({ keys, keyCount, secrets }) => keys.length === keyCount && secrets.length === 0,
    );
  const changed = new Set(changes.flatMap(({ keys }) => keys.map(({ key }) => key)));
  const unchanged = picked.filter((key) => !changed.has(key));
  if (!isComplete || unchanged.length === 0) return null;
  return (
    <Alert
      isInline
      component="p"
      variant="warning"
      title={`This does not change ${formatList(unchanged)} for ${app}`}
    >
      Another item of {namespace} may override the value, or the value may refer to a key that you
      did not select.
    </Alert>
  );
}
