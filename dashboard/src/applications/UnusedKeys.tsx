import { KeyAlerts } from "../ui/KeyAlerts";
import { nameOf, type Process } from "./api";

/** The number of processes that are named for each key. */
const NAMED_MAX = 3;

/** Lists the keys whose values from Muster are not in use, with the processes that report them. */
export function UnusedKeys({ processes }: { readonly processes: readonly Process[] }) {
  return <KeyAlerts reports={processes} name={names} />;
}

function names(processes: readonly Process[]): string {
  const named = processes.slice(0, NAMED_MAX).map(nameOf).join(", ");
  return processes.length > NAMED_MAX ? `${named} and ${processes.length - NAMED_MAX} more` : named;
}
