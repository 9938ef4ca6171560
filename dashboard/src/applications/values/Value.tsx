import { ComparedValue } from "../../ui/ComparedValue";
import type { Property } from "./api";
import { SecretValue } from "./SecretValue";

/** The value of a property or override, masked if it is secret. */
export function Value({
  name,
  property: { value, kind, secret, reveal },
  other,
}: {
  name: string;
  property: Pick<Property, "value" | "secret" | "reveal"> & { kind?: string };
  /** The property that this one is compared with. */
  other?: Property | undefined;
}) {
  if (secret) return <SecretValue name={name} value={value} reveal={reveal} />;
  if (value === "") {
    return <span className="muster-subtle">{kind === "null" ? "null" : "empty"}</span>;
  }
  // Marking the difference from a secret would reveal the rest of it.
  return <ComparedValue value={value} other={other?.secret ? undefined : other?.value} />;
}
