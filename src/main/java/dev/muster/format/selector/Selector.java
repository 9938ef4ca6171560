package dev.muster.format.selector;

import java.util.List;
import java.util.stream.Collectors;

/**
 * An immutable label selector, which matches if all of its requirements do. The syntax is that of
 * Kubernetes' set-based selectors: {@code zone in (a, b), version != 1, canary, !legacy, weight >
 * 5}. Values with special characters must be quoted.
 */
public final class Selector {
  public static final int LENGTH_MAX = 2_048;
  public static final int REQUIREMENTS_MAX = 32;
  public static final int VALUES_MAX = 128;

  private static final Selector ALL = new Selector(List.of());

  private final List<LabelRequirement> requirements;
  private final boolean versionSpellings;

  Selector(List<LabelRequirement> requirements) {
    this(requirements, true);
  }

  private Selector(List<LabelRequirement> requirements, boolean versionSpellings) {
    this.requirements = List.copyOf(requirements);
    this.versionSpellings =
        versionSpellings
            && requirements.stream().anyMatch(LabelRequirement.Comparison.class::isInstance);
  }

  public static Selector all() {
    return ALL;
  }

  /**
   * Parses an expression. An empty one matches everything.
   *
   * @throws SelectorException with the position of the syntax error
   */
  public static Selector parse(String text) {
    return new SelectorParser(text).parse();
  }

  public boolean matches(Labels labels) {
    for (LabelRequirement requirement : requirements) {
      if (!requirement.matches(labels, versionSpellings)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns a copy whose comparisons do or do not match versions such as {@code v2.1} and {@code
   * 2.1.0-SNAPSHOT}. Those of a parsed selector do, and those of release 0.8.0 do not.
   *
   * <p>Whoever stores a selector also stores this choice, so that all members decide alike and an
   * upgrade moves no traffic. It is not part of the text or of {@link #equals}.
   */
  public Selector withVersionSpellings(boolean enabled) {
    return new Selector(requirements, enabled);
  }

  /** Returns whether the selector has a comparison that matches such versions. */
  public boolean hasVersionSpellings() {
    return versionSpellings;
  }

  public boolean isAll() {
    return requirements.isEmpty();
  }

  /**
   * Returns the canonical form, which can be parsed again. The order of requirements is preserved.
   */
  @Override
  public String toString() {
    return requirements.stream().map(LabelRequirement::toString).collect(Collectors.joining(","));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Selector selector && selector.requirements.equals(requirements);
  }

  @Override
  public int hashCode() {
    return requirements.hashCode();
  }
}
