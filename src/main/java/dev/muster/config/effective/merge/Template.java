package dev.muster.config.effective.merge;

import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.format.Property;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A parsed value that contains references, by the rules of Spring 6.2: {@code ${key}} or {@code
 * ${key:default}}, where both parts may contain references. A backslash before the dollar sign
 * escapes it and is dropped. Braces inside a reference must balance, and an unclosed reference is
 * literal text.
 */
public record Template(List<Part> parts) {

  /** Literal text or a reference. */
  sealed interface Part {
    record Text(String text) implements Part {}

    /** A reference to another key. {@code written} is its source text, including the braces. */
    record Reference(String written, Template key, @Nullable Template defaultValue)
        implements Part {}
  }

  private static final String START = "${";

  /** Parses a property's value. Returns null if it has no references or escapes. */
  public static @Nullable Template of(Property property) {
    if (!property.value().contains(START)) {
      return null;
    }
    Template template = new Parser(property.value()).parse(0, property.value().length(), 1);
    return template.isText(property.value()) ? null : template;
  }

  private boolean isText(String text) {
    return parts.size() == 1 && parts.get(0) instanceof Part.Text part && part.text().equals(text);
  }

  /** Returns the reference if it is the whole template, otherwise null. */
  Part.@Nullable Reference singleReference() {
    return parts.size() == 1 && parts.get(0) instanceof Part.Reference part ? part : null;
  }

  /**
   * Returns the literal keys that are referenced. For a key built from references, returns the
   * inner keys.
   */
  public List<String> keys() {
    Set<String> keys = new LinkedHashSet<>();
    collectKeys(keys);
    return List.copyOf(keys);
  }

  private void collectKeys(Set<String> keys) {
    for (Part part : parts) {
      if (part instanceof Part.Reference reference) {
        String key = reference.key.asText();
        if (key == null) {
          reference.key.collectKeys(keys);
        } else {
          keys.add(key);
        }
        if (reference.defaultValue != null) {
          reference.defaultValue.collectKeys(keys);
        }
      }
    }
  }

  /** Returns the literal text, or null if the template contains references. */
  @Nullable String asText() {
    StringBuilder text = new StringBuilder();
    for (Part part : parts) {
      if (!(part instanceof Part.Text literal)) {
        return null;
      }
      text.append(literal.text());
    }
    return text.toString();
  }

  private static void addText(List<Part> parts, String text) {
    if (!text.isEmpty()) {
      parts.add(new Part.Text(text));
    }
  }

  private static final class Parser {
    private final String text;

    /**
     * The offset of the closing brace of the reference that starts at each offset, or 0 if there is
     * none.
     */
    private final int[] ends;

    Parser(String text) {
      this.text = text;
      this.ends = ends(text);
    }

    private static int[] ends(String text) {
      int[] ends = new int[text.length()];
      int[] open = new int[16];
      int depth = 0;
      for (int i = 0; i < text.length(); i++) {
        char c = text.charAt(i);
        if (c == '{') {
          if (depth == open.length) {
            open = Arrays.copyOf(open, depth * 2);
          }
          open[depth++] = i;
        } else if (c == '}' && depth > 0) {
          int start = open[--depth];
          if (start > 0 && text.charAt(start - 1) == '$') {
            ends[start - 1] = i;
          }
        }
      }
      return ends;
    }

    Template parse(int from, int to, int depth) {
      EffectiveException.checkLimit(
          "nested references", depth, EffectiveLimits.REFERENCE_NESTING_MAX);
      List<Part> parts = new ArrayList<>();
      StringBuilder literal = new StringBuilder();
      int i = from;
      while (i < to) {
        int start = text.indexOf(START, i);
        if (start < 0 || start >= to) {
          break;
        }
        boolean closed = ends[start] > 0 && ends[start] < to;
        boolean escaped = closed && start > i && text.charAt(start - 1) == '\\';
        literal.append(text, i, escaped ? start - 1 : start);
        if (!closed || escaped) {
          literal.append(START);
          i = start + START.length();
        } else {
          addText(parts, literal.toString());
          literal.setLength(0);
          parts.add(reference(start, ends[start], depth));
          i = ends[start] + 1;
        }
      }
      addText(parts, literal.append(text, Math.min(i, to), to).toString());
      return new Template(List.copyOf(parts));
    }

    private Part.Reference reference(int start, int end, int depth) {
      int from = start + START.length();
      int colon = findColon(from, end);
      Template key = unescaped(parse(from, colon < 0 ? end : colon, depth + 1));
      return new Part.Reference(
          text.substring(start, end + 1), key, colon < 0 ? null : parse(colon + 1, end, depth + 1));
    }

    /**
     * Returns the offset of the first unescaped colon outside nested references, which starts the
     * default, or -1.
     */
    private int findColon(int from, int to) {
      for (int i = from; i < to; i++) {
        if (text.startsWith(START, i) && ends[i] > 0 && ends[i] < to) {
          i = ends[i];
        } else if (text.charAt(i) == ':' && (i == from || text.charAt(i - 1) != '\\')) {
          return i;
        }
      }
      return -1;
    }

    private static Template unescaped(Template key) {
      return new Template(
          key.parts.stream()
              .map(part ->
                  part instanceof Part.Text literal
                      ? new Part.Text(literal.text().replace("\\:", ":"))
                      : part)
              .toList());
    }
  }
}
