import type { Language } from "../ui/code/language";

export interface Format {
  readonly name: string;
  readonly contentType: string;
  readonly language: Language;
  /** Matches every content type of this format. */
  readonly types: RegExp;
  readonly names: RegExp;
}

/**
 * The editable formats. Like the server, the dashboard detects them by content type, then by name.
 */
export const FORMATS: readonly Format[] = [
  {
    name: "YAML",
    contentType: "application/yaml",
    language: "yaml",
    types: /^(application|text)\/yaml$|\+yaml$/,
    names: /\.ya?ml$/i,
  },
  {
    name: "JSON",
    contentType: "application/json",
    language: "json",
    types: /^application\/json$|\+json$/,
    names: /\.json$/i,
  },
  {
    name: "Properties",
    contentType: "text/x-java-properties",
    language: "properties",
    types: /^text\/x-java-properties$/,
    names: /\.properties$/i,
  },
  {
    name: "TOML",
    contentType: "application/toml",
    language: "toml",
    types: /^application\/toml$/,
    names: /\.toml$/i,
  },
  {
    name: "XML",
    contentType: "application/xml",
    language: "xml",
    types: /^(application|text)\/xml$|\+xml$/,
    names: /\.xml$/i,
  },
  {
    name: "HOCON",
    contentType: "application/hocon",
    language: "text",
    types: /^application\/hocon$/,
    names: /(^|\/)application([-+][^/]*)?\.conf$|\.hocon$/i,
  },
  {
    name: "Text",
    contentType: "text/plain",
    language: "text",
    types: /^text\//,
    names: /\.(txt|text|md|conf)$/i,
  },
];

const TEXT = FORMATS.find((format) => format.name === "Text");

/** Returns the format that an item's name implies, if any. */
export function formatOfName(name: string): Format | undefined {
  return FORMATS.find((format) => format.names.test(name));
}

/** Returns an item's format. The name decides if the content type is generic text or unknown. */
export function formatOf(contentType: string, name: string): Format | undefined {
  const type = contentType.replace(/;.*/, "").trim().toLowerCase();
  const byType = FORMATS.find((format) => format.types.test(type));
  return byType !== undefined && byType !== TEXT ? byType : (formatOfName(name) ?? byType);
}

export function languageOf(contentType: string, name: string): Language {
  return formatOf(contentType, name)?.language ?? "text";
}
