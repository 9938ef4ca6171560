package dev.muster.config.effective.layer;

/** Limits on computing and searching effective configurations. */
public final class EffectiveLimits {
  public static final int PROFILES_MAX = 16;
  public static final int LABELS_MAX = 32;

  /** Profiles after groups are expanded. */
  public static final int ACTIVE_PROFILES_MAX = 64;

  /** Warnings in the response to one write. */
  public static final int WARNINGS_MAX = 10;

  /** The maximum length of a profile name, label name or label value. */
  public static final int NAME_CHARS_MAX = 128;

  /** Items in one configuration. An item counts each time it is included. */
  public static final int LAYERS_MAX = 256;

  /** Documents that a Spring client's search reads, active or not. Also bounds its imports. */
  public static final int SPRING_DOCUMENTS_MAX = 1_024;

  /** Folders that one wildcard of a search path is matched against. */
  public static final int FOLDERS_MAX = 10_000;

  /** The {@code {cipher}} values of one configuration, each of which costs an RSA operation. */
  public static final int ENCRYPTED_VALUES_MAX = 1_000;

  public static final int INCLUDE_DEPTH_MAX = 16;

  /** Variants of one item, which differ in their label conditions. */
  public static final int VARIANTS_MAX = 256;

  /** The total content size of the layers. */
  public static final long LAYERS_BYTES_MAX = 8L << 20;

  /** Properties in all layers, including overridden ones. */
  public static final int PROPERTIES_MAX = 200_000;

  /**
   * The total length of keys, values and each property's item name, which bounds the response size.
   */
  public static final long LAYERS_CHARS_MAX = 16L << 20;

  /**
   * Each segment of a dotted key is processed separately, so the cost is quadratic in the key's
   * length.
   */
  public static final int KEY_CHARS_MAX = 1_024;

  /** The maximum length of a chain of references. */
  public static final int REFERENCE_DEPTH_MAX = 64;

  /** The maximum depth of references nested in one value. */
  public static final int REFERENCE_NESTING_MAX = 16;

  public static final int REFERENCES_MAX = 100_000;

  /** The total length of resolved values. Ten lines of references can expand to 2^30 chars. */
  public static final long RESOLVED_CHARS_MAX = 8L << 20;

  /**
   * Below all four inline limits, parsing and rendering take about two milliseconds and need no
   * worker.
   */
  public static final int INLINE_BYTES_MAX = 16 << 10;

  public static final int INLINE_PROPERTIES_MAX = 500;
  public static final int INLINE_CHARS_MAX = 64 << 10;

  /** Low enough that references cannot expand a value by much. */
  public static final int INLINE_REFERENCES_MAX = 8;

  public static final int PARSED_ENTRIES_MAX = 32_768;

  /** The estimated memory for cached parsed items, including their content. */
  public static final long PARSED_BYTES_MAX = 80L << 20;

  /** The estimated memory overhead of a property, in addition to its chars. */
  static final int PARSED_PROPERTY_BYTES = 200;

  public static final int PREVIEW_CHANGES_MAX = 60;

  /** Items of a namespace that a key search examines. */
  public static final int KEYS_ITEMS_MAX = 10_000;

  public static final long KEYS_BYTES_MAX = 32L << 20;

  /** Combinations of application and profile that one key search computes. */
  public static final int KEYS_CONFIGURATIONS_MAX = 500;

  /** Properties that one key search examines, in items and again in configurations. */
  public static final long KEYS_PROPERTIES_MAX = 2_000_000;

  /** Chars that one key search merges, after resolving references. */
  public static final long KEYS_MERGED_CHARS_MAX = 256L << 20;

  /** Locations that are reported for one key. */
  public static final int KEYS_LOCATIONS_MAX = 1_000;

  /** The total length of the values, keys and item names that one key search returns. */
  public static final long KEYS_RESULT_CHARS_MAX = 4L << 20;

  /** Applications in the index of one namespace. */
  public static final int APPLICATIONS_MAX = 20_000;

  /**
   * The work of analyzing one change, or of updating the index once. A unit is a merged property,
   * so this allows about 250,000 combinations of application, profile and labels.
   */
  public static final long ANALYSIS_UNITS_MAX = 10_000_000;

  /** Entries in a plan's list of affected applications. */
  public static final int IMPACT_ENTRIES_MAX = 200;

  /** Keys that one entry lists. */
  public static final int IMPACT_KEYS_MAX = 100;

  /** Instances that one entry lists. */
  public static final int IMPACT_INSTANCES_MAX = 20;

  /** The total length of the keys and values in all entries. */
  public static final long IMPACT_CHARS_MAX = 1L << 20;

  private EffectiveLimits() {}
}
