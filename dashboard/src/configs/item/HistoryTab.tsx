import { Button, FormSelect, FormSelectOption, Label } from "@patternfly/react-core";
import { useState } from "react";
import { When } from "../../ui/time";
import { useUrlState } from "../../ui/useUrlState";
import { useCanPublish } from "../permissions";
import { isThere, type ItemId, type Release } from "./api";
import { Comparison } from "./Comparison";
import { RollBackDialog } from "./RollBackDialog";
import { deedOf } from "./Told";

/** Lists the item's releases, compares two of them and offers a rollback. */
export function HistoryTab({ id, releases }: { id: ItemId; releases: readonly Release[] }) {
  const [fromName, setFrom] = useUrlState("from");
  const [toName, setTo] = useUrlState("to");
  const [target, setTarget] = useState<Release>();
  const canPublish = useCanPublish(id);
  const newest = releases[0];
  const to = releases.find(({ release }) => String(release) === toName) ?? newest;
  if (newest === undefined || to === undefined) return null;
  const before = releases[releases.indexOf(to) + 1];
  const from = releases.find(({ release }) => String(release) === fromName) ?? before;
  // While the current release is selected, the rollback target is the one it is compared with.
  const back = to === newest ? from : to;

  return (
    <div className="item-history">
      <ol className="item-releases" aria-label="Releases">
        {releases.map((release) => (
          <li key={release.release}>
            <button
              type="button"
              aria-current={release === to}
              onClick={() => {
                setFrom("");
                setTo(release === newest ? "" : String(release.release));
              }}
            >
              <Line release={release} isNewest={release === newest} />
            </button>
          </li>
        ))}
      </ol>
      <div className="item-stack">
        <div className="item-bar">
          <Pick label="From" releases={releases} chosen={from} onChoose={setFrom} />
          <span aria-hidden>→</span>
          <Pick label="To" releases={releases} chosen={to} onChoose={setTo} />
          <span className="muster-spring" />
          {canPublish && isThere(back) && back !== newest && (
            <Button variant="secondary" onClick={() => setTarget(back)}>
              {isThere(newest) ? "Roll back to" : "Restore"} release {back.release}
            </Button>
          )}
        </div>
        {to.message !== "" && <p className="muster-message">{to.message}</p>}
        <Comparison id={id} from={from} to={to} />
      </div>
      {target && (
        <RollBackDialog id={id} newest={newest} to={target} onClose={() => setTarget(undefined)} />
      )}
    </div>
  );
}

function Line({ release, isNewest }: { release: Release; isNewest: boolean }) {
  return (
    <>
      <span className="item-release">
        <b>{release.release}</b> {deedOf(release)}
        {isNewest && isThere(release) && (
          <Label isCompact color="green">
            current
          </Label>
        )}
      </span>
      <span className="muster-subtle">
        <When at={release.at} />
        {release.author !== "" && <> · {release.author}</>}
      </span>
      {release.message !== "" && <span className="item-message">{release.message}</span>}
    </>
  );
}

function Pick({
  label,
  releases,
  chosen,
  onChoose,
}: {
  label: string;
  releases: readonly Release[];
  chosen: Release | undefined;
  onChoose: (release: string) => void;
}) {
  return (
    <FormSelect
      className="item-pick"
      aria-label={label}
      value={chosen?.release ?? ""}
      onChange={(_, release) => onChoose(release)}
    >
      {chosen === undefined && <FormSelectOption value="" label="none" />}
      {releases.map(({ release, action }) => (
        <FormSelectOption
          key={release}
          value={release}
          label={`release ${release}${action === "deleted" ? " (deleted)" : ""}`}
        />
      ))}
    </FormSelect>
  );
}
