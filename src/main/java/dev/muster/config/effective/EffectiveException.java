package dev.muster.config.effective;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** There is no effective configuration, since what it would be made of contradicts itself. */
public final class EffectiveException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Why there is none. */
  public enum Reason {
    /** Items include, or properties refer to, each other in a circle. */
    REFERENCE_CYCLE,
    /** An item includes another that does not exist. */
    UNKNOWN_INCLUDE,
    /** An item is not what its type says, or has no properties. */
    UNREADABLE_LAYER,
    /** It passes one of {@link EffectiveLimits}. */
    TOO_LARGE
  }

  /** A place that explains. */
  public record Place(String item, int line) {}

  private final Reason reason;
  private final transient Map<String, Object> facts = new LinkedHashMap<>();

  EffectiveException(Reason reason, String detail) {
    super(detail, null, false, false);
    this.reason = reason;
  }

  static EffectiveException tooLarge(String what, long max) {
    return new EffectiveException(
            Reason.TOO_LARGE, "The configuration exceeds the limit of %,d %s.".formatted(max, what))
        .with("max", max);
  }

  static void checkLimit(String what, long value, long max) {
    if (value > max) {
      throw tooLarge(what, max);
    }
  }

  /** A required item is missing. The source is null if the request itself names the item. */
  static EffectiveException missing(String item, @Nullable Place source) {
    EffectiveException missing =
        new EffectiveException(
                Reason.UNKNOWN_INCLUDE,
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

  static EffectiveException cycle(String what, List<String> cycle, List<Place> places) {
    return new EffectiveException(
            Reason.REFERENCE_CYCLE,
            "Circular %s in %s, line %d: %s"
                .formatted(
                    what, places.get(0).item, places.get(0).line, String.join(" -> ", cycle)))
        .with("cycle", List.copyOf(cycle))
        .with("places", List.copyOf(places));
  }

  EffectiveException with(String name, Object value) {
    facts.put(name, value);
    return this;
  }

  public Reason reason() {
    return reason;
  }

  public String detail() {
    return String.valueOf(getMessage());
  }

  /** For programs: {@code item}, {@code line}, {@code cycle} and the like. */
  public Map<String, Object> facts() {
    return Collections.unmodifiableMap(facts);
  }
}
