/** The languages with syntax highlighting. */
export type Language = "yaml" | "json" | "xml" | "properties" | "toml" | "text";
