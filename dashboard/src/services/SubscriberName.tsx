import type { Subscriber } from "./api";

/** Shows a subscriber's client name, or its address if it has none. */
export function SubscriberName({ subscriber }: { subscriber: Subscriber }) {
  const { client, address, userAgent, kind, node } = subscriber;
  return (
    <span title={`${kind} from ${address}, ${userAgent || "no user agent"}, on ${node}`}>
      {client ?? `${address} ${userAgent}`}
    </span>
  );
}
