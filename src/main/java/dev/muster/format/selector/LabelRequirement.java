package dev.muster.format.selector;

import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A selector's requirement on one label. */
sealed interface LabelRequirement {
  /** Matches text that needs no quotes. */
  Pattern WORD = Pattern.compile("[A-Za-z0-9_./@:+-]+");

  /** Tests the labels. See {@link Selector#withVersionSpellings} for the second argument. */
  boolean matches(Labels labels, boolean versionSpellings);

  /** {@code name} requires the label to exist, and {@code !name} requires it to be absent. */
  record Presence(String label, boolean expected) implements LabelRequirement {
    @Override
    public boolean matches(Labels labels, boolean versionSpellings) {
      return (labels.get(label) != null) == expected;
    }

    @Override
    public String toString() {
      return (expected ? "" : "!") + quoted(label);
    }
  }

  /**
   * {@code name in (a, b)} or {@code name = a}. The negations {@code notin} and {@code !=} also
   * match if the label is absent.
   */
  record Membership(String label, SortedSet<String> values, boolean expected)
      implements LabelRequirement {
    public Membership {
      values = new TreeSet<>(values);
    }

    @Override
    public boolean matches(Labels labels, boolean versionSpellings) {
      String value = labels.get(label);
      return (value != null && values.contains(value)) == expected;
    }

    @Override
    public String toString() {
      if (values.size() == 1) {
        return quoted(label) + (expected ? "=" : "!=") + quoted(values.first());
      }
      return values.stream()
          .map(LabelRequirement::quoted)
          .collect(Collectors.joining(",", quoted(label) + (expected ? " in (" : " notin ("), ")"));
    }
  }

  /**
   * {@code name > 5}, {@code name >= 1.10.2} and so on. Only decimal numbers and versions can
   * match. The label {@code version} is always compared as a version.
   */
  record Comparison(String label, String operator, Quantity bound) implements LabelRequirement {
    @Override
    public boolean matches(Labels labels, boolean versionSpellings) {
      String value = labels.get(label);
      if (value == null) {
        return false;
      }
      boolean isVersion = label.equals("version");
      Quantity actual = Quantity.of(value);
      if (actual == null && versionSpellings) {
        actual = Quantity.ofSpelledVersion(value, isVersion);
      }
      if (actual == null) {
        return false;
      }
      int order = isVersion ? actual.compareAsVersion(bound) : actual.compareTo(bound);
      return (order == 0 && operator.length() > 1)
          || (operator.charAt(0) == '>' ? order > 0 : order < 0);
    }

    @Override
    public String toString() {
      return quoted(label) + operator + bound.text();
    }
  }

  private static String quoted(String text) {
    boolean plain = WORD.matcher(text).matches() && !text.equals("in") && !text.equals("notin");
    return plain ? text : '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
