import { Button, FormSelect, FormSelectOption, Label } from "@patternfly/react-core";
import { useState } from "react";
import { RelativeTime } from "../../ui/time";
import { useUrlState } from "../../ui/useUrlState";
import { useCanPublish } from "../permissions";
import { hasContent, type Release } from "./api";
import type { ItemId } from "../../api/items";
import { Comparison } from "./Comparison";
import { RollBackDialog } from "./RollBackDialog";
import { actionLabel } from "./ReleaseDescription";
import { RenameNote } from "./RenameNote";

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
  const rollbackTarget = to === newest ? from : to;
  // A renamed item is rolled back under its new name.
  const canRollBack = canPublish && newest.renamedTo === undefined;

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
              <ReleaseEntry release={release} isNewest={release === newest} />
            </button>
          </li>
        ))}
      </ol>
      <div className="item-stack">
        <RenameNote namespace={id.namespace} release={newest} />
        <div className="item-bar">
          <ReleaseSelect label="From" releases={releases} selected={from} onChoose={setFrom} />
          <span aria-hidden>→</span>
          <ReleaseSelect label="To" releases={releases} selected={to} onChoose={setTo} />
          <span className="muster-spacer" />
          {canRollBack && hasContent(rollbackTarget) && rollbackTarget !== newest && (
            <Button variant="secondary" onClick={() => setTarget(rollbackTarget)}>
              {hasContent(newest) ? "Roll back to" : "Restore"} release {rollbackTarget.release}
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

function ReleaseEntry({ release, isNewest }: { release: Release; isNewest: boolean }) {
  return (
    <>
      <span className="item-release">
        <b>{release.release}</b> {actionLabel(release)}
        {isNewest && hasContent(release) && (
          <Label isCompact color="green">
            current
          </Label>
        )}
      </span>
      <span className="muster-subtle">
        <RelativeTime at={release.at} />
        {release.author !== "" && <> · {release.author}</>}
        {release.formerName !== undefined && <> · as {release.formerName}</>}
      </span>
      {release.message !== "" && <span className="item-message">{release.message}</span>}
    </>
  );
}

function ReleaseSelect({
  label,
  releases,
  selected: selected,
  onChoose,
}: {
  label: string;
  releases: readonly Release[];
  selected: Release | undefined;
  onChoose: (release: string) => void;
}) {
  return (
    <FormSelect
      className="item-pick"
      aria-label={label}
      value={selected?.release ?? ""}
      onChange={(_, release) => onChoose(release)}
    >
      {selected === undefined && <FormSelectOption value="" label="none" />}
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
