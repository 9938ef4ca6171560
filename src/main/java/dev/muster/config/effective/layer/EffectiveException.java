package dev.muster.config.effective.layer;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when layers cannot be merged because one is unreadable or missing, they form a cycle, or
 * they exceed a limit.
 */
public final class EffectiveException extends MusterException {
  private static final long serialVersionUID = 1L;

  /** The item and line that an error refers to. */
  public record ItemLine(String item, int line) {}

  public EffectiveException(ErrorCode code, String detail) {
    super(code, detail);
  }

  public static EffectiveException tooLarge(String unit, long max) {
    return new EffectiveException(
            ErrorCode.EFFECTIVE_TOO_LARGE,
            "The configuration exceeds the limit of %,d %s.".formatted(max, unit))
        .with("max", max);
  }

  public static void checkLimit(String unit, long value, long max) {
    if (value > max) {
      throw tooLarge(unit, max);
    }
  }

  /** A required item is missing. The source is null if the request itself names the item. */
  public static EffectiveException missing(String item, @Nullable ItemLine source) {
    EffectiveException missing =
        new EffectiveException(
                ErrorCode.UNKNOWN_INCLUDE,
                "%s includes '%s', which does not exist. Create it, or write '%s?' to make it optional."
                    .formatted(
                        source == null
                            ? "The request"
                            : source.item + ", line " + source.line + ",",
                        item,
                        item))
            .with("include", item);
    return source == null ? missing : missing.with("item", source.item).with("line", source.line);
  }

  public static EffectiveException cycle(
      String kind, List<String> cycle, List<ItemLine> locations) {
    return new EffectiveException(
            ErrorCode.REFERENCE_CYCLE,
            "Circular %s in %s, line %d: %s"
                .formatted(
                    kind, locations.get(0).item, locations.get(0).line, String.join(" -> ", cycle)))
        .with("cycle", List.copyOf(cycle))
        .with("places", List.copyOf(locations));
  }

  @Override
  public EffectiveException with(String name, Object value) {
    super.with(name, value);
    return this;
  }
}
