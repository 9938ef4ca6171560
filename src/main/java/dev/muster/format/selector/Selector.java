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

  Selector(List<LabelRequirement> requirements) {
    this.requirements = List.copyOf(requirements);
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
      if (!requirement.matches(labels)) {
        return false;
      }
    }
    return true;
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
