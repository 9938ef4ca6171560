package dev.muster.format.parse;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import dev.muster.format.FormatLimits;
import dev.muster.format.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lists the leaves of a HOCON text before substitution. The library exposes unresolved values only
 * as rendered text, so this class parses that text: concatenated parts are adjacent, and the
 * definitions of one key are separated by commas, lowest precedence first.
 */
final class HoconLeaves {
  /** Separates the names in a path. It sorts before every other char. */
  static final String SEPARATOR = "\0";

  /** Matches a token of rendered text: a substitution, a quoted string or other characters. */
  private static final Pattern TOKEN =
      Pattern.compile(
          "\\$\\{(\\??)((?:\"(?:[^\"\\\\]|\\\\.)*+\"|[^}\"])*+)}"
              + "|\"(?:[^\"\\\\]|\\\\.)*+\"|[^$\",{}\\[\\]]++|.",
          Pattern.DOTALL);

  /**
   * A value that is not known to be an object.
   *
   * @param text the library's rendering
   * @param definitions lowest precedence first
   * @param references all substitutions in the value
   */
  record Leaf(String text, int line, List<Definition> definitions, List<Reference> references) {
    static Leaf of(String text, int line) {
      if (!text.contains("${")) {
        Definition only = new Definition(text, List.of(), false, false, false);
        return new Leaf(text, line, List.of(only), List.of());
      }
      List<Definition> definitions = new ArrayList<>();
      List<Reference> references = new ArrayList<>();
      List<Reference> topLevel = new ArrayList<>();
      int start = 0;
      int depth = 0;
      boolean object = false;
      boolean list = false;
      boolean plain = true;
      Matcher token = TOKEN.matcher(text);
      while (token.find()) {
        if (token.group(2) != null) {
          Reference reference =
              new Reference(canonicalPath(token.group(2)), !token.group(1).isEmpty());
          references.add(reference);
          if (depth == 0) {
            topLevel.add(reference);
          }
          continue;
        }
        char c = text.charAt(token.start());
        if (depth == 0 && c == ',') {
          String own = text.substring(start, token.start());
          definitions.add(new Definition(own, List.copyOf(topLevel), object, list, plain));
          start = token.end();
          topLevel.clear();
          object = false;
          list = false;
          plain = true;
          continue;
        }
        plain = false;
        object |= depth == 0 && c == '{';
        list |= depth == 0 && c == '[';
        depth += c == '{' || c == '[' ? 1 : c == '}' || c == ']' ? -1 : 0;
      }
      definitions.add(
          new Definition(text.substring(start), List.copyOf(topLevel), object, list, plain));
      return new Leaf(text, line, List.copyOf(definitions), List.copyOf(references));
    }
  }

  /** A substitution, with its path in the library's canonical form. */
  record Reference(String path, boolean optional) {}

  /**
   * One definition of a key.
   *
   * @param text the library's rendering
   * @param references the substitutions outside any list or object
   * @param object whether it contains an object
   * @param list whether it contains a list
   * @param plain whether it consists only of substitutions
   */
  record Definition(
      String text, List<Reference> references, boolean object, boolean list, boolean plain) {
    /** Returns the text in which the substitutions of one path refer to another. */
    String redirect(String path, String other) {
      return TOKEN
          .matcher(text)
          .replaceAll(token ->
              Matcher.quoteReplacement(
                  token.group(2) != null && canonicalPath(token.group(2)).equals(path)
                      ? "${" + token.group(1) + other + "}"
                      : token.group()));
    }
  }

  private static final String NUMBER = "-?\\d[\\d.]*+(?:[eE][-+]?\\d++)?+";

  /**
   * Matches a string, a comment, a substitution or a word, and captures a number that touches a
   * substitution.
   */
  private static final Pattern SOURCE_TOKEN =
      Pattern.compile(
          "\"{3}(?s:.*?)\"{3,}|\"(?:[^\"\\\\]|\\\\.)*+\"|(?:#|//)[^\n]*+"
              + "|\\$\\{(?:\"(?:[^\"\\\\]|\\\\.)*+\"|[^}\"])*+}"
              + "|((?<=})%1$s|%1$s(?=\\$\\{))|[\\w.-]++".formatted(NUMBER));

  private final TreeMap<String, Leaf> leaves = new TreeMap<>();

  private HoconLeaves() {}

  /**
   * Returns the leaves by path, with names joined by {@link #SEPARATOR}.
   *
   * @throws dev.muster.format.FormatException if nesting by braces or dotted keys is too deep
   */
  static NavigableMap<String, Leaf> of(ConfigObject root) {
    HoconLeaves all = new HoconLeaves();
    all.collect(root, "", 0);
    return all.leaves;
  }

  /**
   * Quotes the numbers in a valid text that are concatenated with a substitution. The library would
   * otherwise render {@code ${host}01} as {@code ${host}1}.
   */
  static String quoteConcatenatedNumbers(String source) {
    return SOURCE_TOKEN
        .matcher(source)
        .replaceAll(token -> token.group(1) == null ? "$0" : "\"$1\"");
  }

  private void collect(ConfigObject object, String prefix, int depth) {
    object.forEach((name, value) -> {
      int line = Math.max(0, value.origin().lineNumber());
      if (depth > FormatLimits.DEPTH_MAX) {
        throw SizeCounter.tooDeep(Span.ofLine(line, 0));
      }
      try {
        if (value instanceof ConfigObject inner) {
          collect(inner, prefix + name + SEPARATOR, depth + 1);
          return;
        }
      } catch (ConfigException.NotResolved e) {
        // An object that is merged with a substitution is treated as a leaf.
      }
      String text = value.render(ConfigRenderOptions.concise());
      leaves.put(prefix + name, Leaf.of(text, line));
    });
  }

  /** Returns a path in the library's canonical form, or unchanged if it is invalid. */
  static String canonicalPath(String expression) {
    try {
      return ConfigUtil.joinPath(ConfigUtil.splitPath(expression.strip()));
    } catch (ConfigException e) {
      return expression;
    }
  }
}
