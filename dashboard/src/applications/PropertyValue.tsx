import type { Property } from "./effective/api";
import { Value } from "./effective/Value";

/** A property's value, masked if it comes from or refers to a secret. */
export function PropertyValue({
  property,
  other,
}: {
  property: Property | undefined;
  other?: Property | undefined;
}) {
  return property ? (
    <Value name={property.key} property={property} other={other} />
  ) : (
    <i>not set</i>
  );
}
