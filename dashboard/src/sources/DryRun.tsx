import { Alert, Button } from "@patternfly/react-core";
import { ProblemAlert } from "../ui/Loaded";
import type { SourcePreview } from "./api";
import type { ApiProblem } from "../api/http";

const NAMES_SHOWN_MAX = 200;

/** Lists on request what the first sync would change. */
export function DryRun({
  plan,
  error,
  isPending,
  isReady,
  onPreview,
}: {
  plan: SourcePreview | undefined;
  error: ApiProblem | null;
  isPending: boolean;
  /** Whether the settings are complete. */
  isReady: boolean;
  onPreview: () => void;
}) {
  return (
    <>
      <div>
        <Button
          variant="secondary"
          isLoading={isPending}
          isDisabled={isPending || !isReady}
          onClick={onPreview}
        >
          Preview the sync
        </Button>
      </div>
      <div aria-live="polite">
        {error && <ProblemAlert problem={error} />}
        {plan && (
          <Alert
            isInline
            component="p"
            variant="info"
            title={`${plan.deleted.length} deleted, ${plan.replaced.length} replaced, ${plan.created.length} created, ${plan.unchanged} unchanged`}
          >
            {(["deleted", "replaced", "created"] as const)
              .filter((action) => plan[action].length > 0)
              .map((action) => (
                <p key={action}>
                  Would be {action}: {plan[action].slice(0, NAMES_SHOWN_MAX).join(", ")}
                  {plan[action].length > NAMES_SHOWN_MAX &&
                    ` and ${plan[action].length - NAMES_SHOWN_MAX} more`}
                </p>
              ))}
            {plan.opensRequest && <p>The commit would become a change request.</p>}
            {plan.mayRestart.length > 0 && (
              <p>Muster may restart processes of {plan.mayRestart.join(", ")}.</p>
            )}
            {plan.downDuringRestart.map((name) => (
              <p key={name}>{name} has only one process, and will be down during a restart.</p>
            ))}
            {plan.warnings.map((warning) => (
              <p key={warning}>{warning}</p>
            ))}
          </Alert>
        )}
      </div>
    </>
  );
}
