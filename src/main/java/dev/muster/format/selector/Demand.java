package dev.muster.format.selector;

import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A selector's requirement on one label. */
sealed interface Demand {
  /** Matches text that needs no quotes. */
  Pattern WORD = Pattern.compile("[A-Za-z0-9_./@:+-]+");

  boolean isMetBy(Labels labels);

  /** {@code name} requires the label to exist, and {@code !name} requires it to be absent. */
  record Presence(String label, boolean wanted) implements Demand {
    @Override
    public boolean isMetBy(Labels labels) {
      return (labels.get(label) != null) == wanted;
    }

    @Override
    public String toString() {
      return (wanted ? "" : "!") + quoted(label);
    }
  }

  /**
   * {@code name in (a, b)} or {@code name = a}. The negations {@code notin} and {@code !=} also
   * match if the label is absent.
   */
  record Membership(String label, SortedSet<String> values, boolean wanted) implements Demand {
    public Membership {
      values = new TreeSet<>(values);
    }

    @Override
    public boolean isMetBy(Labels labels) {
      String value = labels.get(label);
      return (value != null && values.contains(value)) == wanted;
    }

    @Override
    public String toString() {
      if (values.size() == 1) {
        return quoted(label) + (wanted ? "=" : "!=") + quoted(values.first());
      }
      return values.stream()
          .map(Demand::quoted)
          .collect(Collectors.joining(",", quoted(label) + (wanted ? " in (" : " notin ("), ")"));
    }
  }

  /**
   * {@code name > 5}, {@code name >= 1.10.2} and so on. Only decimal numbers and versions can
   * match. The label {@code version} is always compared as a version.
   */
  record Comparison(String label, String sign, Quantity bound) implements Demand {
    @Override
    public boolean isMetBy(Labels labels) {
      String value = labels.get(label);
      Quantity amount = value == null ? null : Quantity.of(value);
      if (amount == null) {
        return false;
      }
      int order =
          label.equals("version") ? amount.compareAsVersion(bound) : amount.compareTo(bound);
      return (order == 0 && sign.length() > 1) || (sign.charAt(0) == '>' ? order > 0 : order < 0);
    }

    @Override
    public String toString() {
      return quoted(label) + sign + bound.text();
    }
  }

  private static String quoted(String text) {
    boolean plain = WORD.matcher(text).matches() && !text.equals("in") && !text.equals("notin");
    return plain ? text : '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
