import { Radio } from "@patternfly/react-core";
import { profileName } from "./api";
import type { Target } from "./targets";

const NAMES_MAX = 8;

function labelOf({ kind, item, line = 0, revision }: Target): string {
  if (kind === "origin") return `Edit ${item}, line ${line}`;
  return revision === 0 ? `Create ${item}` : `Add to ${item}`;
}

function describeScope({ isShared, alsoChanges }: Target, app: string, profile: string): string {
  if (!isShared) {
    return profile
      ? `Applies to ${app} with profile ${profile} only.`
      : `Applies to every profile of ${app} that does not override it.`;
  }
  if (alsoChanges.length === 0) return "Shared: other applications or profiles may use this value.";
  const names = alsoChanges
    .slice(0, NAMES_MAX)
    .map((each) => `${each.app} (${profileName(each.profile)})`);
  const more = alsoChanges.length - names.length;
  return `Shared: also changes ${names.join(", ")}${more > 0 ? ` and ${more} more` : ""}.`;
}

/** One option for where an edit goes, with the applications and profiles that it affects. */
export function TargetChoice({
  target,
  app,
  profile,
  isAllowed,
  isChecked,
  onSelect,
}: {
  target: Target;
  app: string;
  profile: string;
  isAllowed: boolean;
  isChecked: boolean;
  onSelect: () => void;
}) {
  return (
    <Radio
      id={`property-${target.kind}`}
      name="property-target"
      label={labelOf(target)}
      description={
        isAllowed
          ? describeScope(target, app, profile)
          : "You do not have permission to publish this item."
      }
      isDisabled={!isAllowed}
      isChecked={isChecked}
      onChange={onSelect}
    />
  );
}
