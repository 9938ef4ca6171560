import { Radio } from "@patternfly/react-core";
import { useId } from "react";
import { resolveConflict, type Choice, type Conflict } from "./merge";

const CHOICES: readonly (readonly [Choice, string])[] = [
  ["theirs", "Theirs"],
  ["mine", "Mine"],
  ["both", "Both"],
];

/** Asks the user to resolve each merge conflict. */
export function Conflicts({
  conflicts,
  choices,
  isDisabled,
  onChoose,
}: {
  conflicts: readonly Conflict[];
  choices: readonly (Choice | undefined)[];
  isDisabled: boolean;
  onChoose: (conflict: number, choice: Choice) => void;
}) {
  const group = useId();
  return conflicts.map((conflict, index) => (
    <fieldset key={index} className="item-conflict" disabled={isDisabled}>
      <legend>Conflict{conflicts.length > 1 && ` (${index + 1} of ${conflicts.length})`}</legend>
      {CHOICES.map(([choice, name]) => (
        <Radio
          key={choice}
          id={`${group}-${index}-${choice}`}
          name={`${group}-${index}`}
          label={name}
          isChecked={choices[index] === choice}
          onChange={() => onChoose(index, choice)}
          body={
            resolveConflict(conflict, choice) === "" ? (
              <span className="muster-subtle">No lines</span>
            ) : (
              <pre className="muster-mono">{resolveConflict(conflict, choice)}</pre>
            )
          }
        />
      ))}
    </fieldset>
  ));
}
