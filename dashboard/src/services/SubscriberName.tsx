import type { Subscriber } from "./api";
import { processName } from "../ui/processName";

/** Shows the name of a subscriber's process, or its address if it has none. */
export function SubscriberName({ subscriber }: { subscriber: Subscriber }) {
  const { address, userAgent, kind, node } = subscriber;
  return (
    <span title={`${kind} from ${address}, ${userAgent || "no user agent"}, on ${node}`}>
      {processName(subscriber) ?? `${address} ${userAgent}`}
    </span>
  );
}
