import { Radio } from "@patternfly/react-core";
import { useId } from "react";
import { chosenOf, type Choice, type Clash } from "./merge";

const CHOICES: readonly (readonly [Choice, string])[] = [
  ["theirs", "Theirs"],
  ["mine", "Mine"],
  ["both", "Both"],
];

/** Asks the user to resolve each merge conflict. */
export function Clashes({
  clashes,
  choices,
  isDisabled,
  onChoose,
}: {
  clashes: readonly Clash[];
  choices: readonly (Choice | undefined)[];
  isDisabled: boolean;
  onChoose: (clash: number, choice: Choice) => void;
}) {
  const group = useId();
  return clashes.map((clash, index) => (
    <fieldset key={index} className="item-clash" disabled={isDisabled}>
      <legend>Conflict{clashes.length > 1 && ` (${index + 1} of ${clashes.length})`}</legend>
      {CHOICES.map(([choice, name]) => (
        <Radio
          key={choice}
          id={`${group}-${index}-${choice}`}
          name={`${group}-${index}`}
          label={name}
          isChecked={choices[index] === choice}
          onChange={() => onChoose(index, choice)}
          body={
            chosenOf(clash, choice) === "" ? (
              <span className="muster-subtle">No lines</span>
            ) : (
              <pre className="muster-mono">{chosenOf(clash, choice)}</pre>
            )
          }
        />
      ))}
    </fieldset>
  ));
}
