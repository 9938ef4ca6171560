import { Button } from "@patternfly/react-core";
import { useState } from "react";

/** Fixed length, so that the mask does not give away the length of the secret. */
export const MASK = "••••••••";

/** Keeps a secret out of the DOM until the user reveals it. Masks it again when it changes. */
export function SecretValue({
  name,
  value,
}: {
  /** Completes the button's accessible name, as in "Reveal db.password". */
  name: string;
  value: string;
}) {
  const [revealed, setRevealed] = useState<string>();
  const isRevealed = revealed === value;
  const action = isRevealed ? "Hide" : "Reveal";
  return (
    <span>
      {/* The button comes first, so that a long value cannot push it out of a table cell. */}
      <Button
        variant="link"
        isInline
        aria-label={`${action} ${name}`}
        onClick={() => setRevealed(isRevealed ? undefined : value)}
      >
        {action}
      </Button>{" "}
      <span className="muster-mono" title={isRevealed ? value : undefined}>
        {isRevealed ? value : MASK}
      </span>
    </span>
  );
}
