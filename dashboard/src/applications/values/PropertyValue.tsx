import type { Property } from "./api";
import { Value } from "./Value";

/** A property's value, masked if it comes from or refers to a secret. */
export function PropertyValue({
  property,
  other,
  column,
}: {
  property: Property | undefined;
  other?: Property | undefined;
  /** The title of its column. */
  column: string;
}) {
  return property ? (
    <Value name={`${property.key} for ${column}`} property={property} other={other} />
  ) : (
    <i>not set</i>
  );
}
