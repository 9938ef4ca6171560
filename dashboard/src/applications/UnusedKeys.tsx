import { Alert } from "@patternfly/react-core";
import { nameOf, type Process } from "./api";

/** The number of processes that are named for each key. */
const NAMED_MAX = 3;

const LISTS = [
  { field: "restartKeys", title: "Keys that need a restart", variant: "warning" },
  { field: "overriddenKeys", title: "Keys that a higher source overrides", variant: "info" },
] as const;

/** Lists the keys whose values from Muster are not in use, with the processes that report them. */
export function UnusedKeys({ processes }: { readonly processes: readonly Process[] }) {
  return LISTS.map(({ field, title, variant }) => {
    const keys = [...new Set(processes.flatMap((process) => process[field]))].sort();
    return (
      keys.length > 0 && (
        <Alert key={field} isInline component="p" variant={variant} title={title}>
          <ul aria-label={title}>
            {keys.map((key) => (
              <li key={key}>
                <code>{key}</code> in {names(processes.filter((each) => each[field].includes(key)))}
              </li>
            ))}
          </ul>
        </Alert>
      )
    );
  });
}

function names(processes: readonly Process[]): string {
  const named = processes.slice(0, NAMED_MAX).map(nameOf).join(", ");
  return processes.length > NAMED_MAX ? `${named} and ${processes.length - NAMED_MAX} more` : named;
}
