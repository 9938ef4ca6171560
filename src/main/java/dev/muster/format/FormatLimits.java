package dev.muster.format;

/** Size limits for parsing, editing, diffing and schema validation. */
public final class FormatLimits {
  /** The maximum content size, which matches the size limit of a tree node. */
  public static final int CONTENT_BYTES_MAX = 1 << 20;

  /** The maximum nesting depth of mappings and sequences, after expanding aliases. */
  public static final int DEPTH_MAX = 64;

  /** The maximum number of scalars, mappings and sequences in a file, after expanding aliases. */
  public static final int VALUES_MAX = 200_000;

  /** The maximum total length of a file's scalars and names, after expanding aliases. */
  public static final int VALUE_CHARS_MAX = 16 << 20;

  /**
   * The maximum total length of a file's dotted keys. Each key repeats the names of its parents.
   */
  public static final int KEY_CHARS_MAX = 16 << 20;

  /** The maximum key length when editing a single property. */
  public static final int SINGLE_KEY_CHARS_MAX = 1_024;

  /** The maximum length of a number, because parsing takes quadratic time. */
  public static final int NUMBER_CHARS_MAX = 1_000;

  /** The maximum length of a HOCON text after its substitutions are resolved. */
  public static final int HOCON_RESOLVED_CHARS_MAX = 16 << 20;

  /** The maximum number of errors reported for one file. */
  public static final int PROBLEMS_MAX = 100;

  public static final int SCHEMA_BYTES_MAX = 256 << 10;
  public static final int SCHEMA_DOCUMENTS_MAX = 64;
  public static final int PATTERN_CHARS_MAX = 1_000;

  /**
   * The maximum size of a regular expression after expanding counted repetitions: {@code (a{9}){9}}
   * counts as 81.
   */
  public static final int PATTERN_SIZE_MAX = 5_000;

  /**
   * The maximum number of keyword evaluations per validation. References can make it exponential.
   */
  public static final int SCHEMA_STEPS_MAX = 1_000_000;

  /**
   * If the product of the old and new line counts exceeds this, the diff is reported as one block.
   */
  public static final long DIFF_LINE_PAIRS_MAX = 16_000_000;

  private FormatLimits() {}
}
