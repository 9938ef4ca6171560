import { Button } from "@patternfly/react-core";
import { useMutation } from "@tanstack/react-query";
import type { Reveal } from "./masking";

/** Fixed length, so that the mask does not give away the length of the secret. */
export const MASK = "••••••••";

/** Keeps a secret out of the DOM until the user reveals it. Masks it again when it changes. */
export function SecretValue({
  name,
  value,
  reveal,
}: {
  /** Completes the button's accessible name, as in "Reveal db.password". */
  name: string;
  /** The secret or, with `reveal`, its mask. */
  value: string;
  reveal?: Reveal | undefined;
}) {
  const revealing = useMutation({
    mutationFn: (current: string) => reveal?.() ?? Promise.resolve(current),
    gcTime: 0,
  });
  const text = revealing.variables === value ? revealing.data : undefined;
  const action = text === undefined ? "Reveal" : "Hide";
  return (
    <span>
      {/* The button comes first, so that a long value cannot push it out of a table cell. */}
      <Button
        variant="link"
        isInline
        aria-label={`${action} ${name}`}
        isAriaDisabled={revealing.isPending}
        onClick={() => (text === undefined ? revealing.mutate(value) : revealing.reset())}
      >
        {action}
      </Button>{" "}
      <span className="muster-mono" title={text}>
        {text ?? MASK}
      </span>
      {revealing.error && <span role="alert"> {revealing.error.message}</span>}
    </span>
  );
}
