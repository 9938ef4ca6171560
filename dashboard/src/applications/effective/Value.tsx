import type { Property } from "./api";
import { SecretValue } from "./SecretValue";

/** The value of a property or override, masked if it is secret. */
export function Value({
  name,
  property: { value, kind, secret },
}: {
  name: string;
  property: Pick<Property, "value" | "secret"> & { kind?: string };
}) {
  if (secret) return <SecretValue name={name} value={value} />;
  if (value === "") {
    return <span className="muster-subtle">{kind === "null" ? "null" : "empty"}</span>;
  }
  return (
    <span className="muster-mono" title={value}>
      {value}
    </span>
  );
}
