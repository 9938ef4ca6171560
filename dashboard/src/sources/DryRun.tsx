import { Alert, Button } from "@patternfly/react-core";
import { ProblemAlert } from "../ui/Loaded";
import { usePreviewSource, type SourceBody } from "./api";

const NAMES_SHOWN_MAX = 200;

/** Lists on request what the first sync would change. A result disappears with its settings. */
export function DryRun({ namespace, body }: { namespace: string; body: SourceBody }) {
  const preview = usePreviewSource(namespace);
  const isCurrent = JSON.stringify(preview.variables) === JSON.stringify(body);
  const plan = isCurrent ? preview.data : undefined;
  return (
    <>
      <div>
        <Button
          variant="secondary"
          isLoading={preview.isPending}
          isDisabled={preview.isPending || body.url === ""}
          onClick={() => preview.mutate(body)}
        >
          Preview the sync
        </Button>
      </div>
      <div aria-live="polite">
        {isCurrent && preview.error && <ProblemAlert problem={preview.error} />}
        {plan && (
          <Alert
            isInline
            component="p"
            variant={plan.deleted.length > 0 ? "warning" : "info"}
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
