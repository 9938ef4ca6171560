import type { Schemas } from "../../api/http";

type Configuration = Schemas["Configuration"];
type Property = Schemas["EffectiveProperty"];

/** Fetches a masked value, which the server audits. */
export type Reveal = () => Promise<string>;

export type MaskedProperty = Omit<Property, "overrides"> & {
  reveal?: Reveal;
  revealRaw?: Reveal;
  overrides: (Property["overrides"][number] & { reveal?: Reveal })[];
};

export type MaskedConfiguration = Omit<Configuration, "properties"> & {
  properties: MaskedProperty[];
};

/** Lets each masked value be revealed. */
export function withReveals(
  masked: Configuration,
  fetchWhole: () => Promise<Configuration>,
): MaskedConfiguration {
  const secretItems = new Set(masked.layers.filter(({ secret }) => secret).map(({ item }) => item));
  const properties = masked.properties.map((property): MaskedProperty => {
    const revealing = (pick: (whole: Property) => string | undefined) => async () => {
      const whole = (await fetchWhole()).properties.find(({ key }) => key === property.key);
      const text = whole && pick(whole);
      if (text === undefined) throw new Error("The value no longer exists.");
      return text;
    };
    return {
      ...property,
      reveal: property.secret ? revealing(({ value }) => value) : undefined,
      revealRaw: secretItems.has(property.item) ? revealing(({ raw }) => raw) : undefined,
      overrides: property.overrides.map((lower, index) =>
        lower.secret
          ? { ...lower, reveal: revealing(({ overrides }) => overrides[index]?.value) }
          : lower,
      ),
    };
  });
  return { ...masked, properties };
}
