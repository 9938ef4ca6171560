import type { Subscriber } from "./api";

/** The name that a client gives itself; else where it comes from. */
export function SubscriberName({ subscriber }: { subscriber: Subscriber }) {
  const { client, address, userAgent, kind, node } = subscriber;
  return (
    <span title={`${kind} from ${address}, ${userAgent || "no user agent"}, on ${node}`}>
      {client ?? `${address} ${userAgent}`}
    </span>
  );
}
