package dev.muster.store.core;

/** A value exceeds one of the {@link Limits}. Thrown before anything is written to the log. */
public final class LimitExceededException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  private final String limit;
  private final long value;
  private final long min;
  private final long max;

  public LimitExceededException(String limit, long value, long min, long max, String unit) {
    super(
        limit
            + " is "
            + value
            + (unit.isEmpty() ? "" : " " + unit)
            + ", but must be "
            + (min > 0 || value < min ? min + " to " : "at most ")
            + max
            + ".");
    this.limit = limit;
    this.value = value;
    this.min = min;
    this.max = max;
  }

  /** Returns the message for a user, to whom an item's or a key's content is no node. */
  public String detail() {
    return String.valueOf(getMessage()).replaceFirst("^node\\.data ", "The content ");
  }

  /** Returns the limit's stable name, such as {@code node.data}. */
  public String limit() {
    return limit;
  }

  public long value() {
    return value;
  }

  public long min() {
    return min;
  }

  public long max() {
    return max;
  }
}
