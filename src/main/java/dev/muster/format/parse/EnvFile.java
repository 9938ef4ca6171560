package dev.muster.format.parse;

import dev.muster.format.Property;
import dev.muster.format.SourceText;
import dev.muster.format.TextEncoding;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A {@code .env} file, by the rules of Docker Compose's {@code env_file}. No error quotes the file,
 * which is often a secret.
 *
 * @param assignments in the file's order, which matters because a reference sees only earlier ones
 */
public record EnvFile(String text, List<Assignment> assignments) {
  private static final String BLANKS = "[ \\t\\x0B\\f\\x85\\xA0]*+";
  private static final Pattern SPACE = Pattern.compile("\\p{IsWhite_Space}++");
  private static final Pattern COMMENT = Pattern.compile("#[^\\r\\n]*+");
  private static final Pattern EXPORT = Pattern.compile("export[ \\t]++");
  private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}_.\\[\\]-]++");
  private static final Pattern SEPARATOR = Pattern.compile(BLANKS + "[=:]" + BLANKS);
  private static final Pattern LINE_END = Pattern.compile(BLANKS + "([\\r\\n]|\\z)");
  private static final Pattern REST_OF_LINE = Pattern.compile("[^\\r\\n]*+");
  private static final Pattern TRAILING_SPACE = Pattern.compile("(?U)(?<!\\s)\\s++\\z");
  private static final Pattern ESCAPE = Pattern.compile("\\\\([abfnrtv$\"\\\\]|0\\d{0,3})");

  /**
   * One variable.
   *
   * @param template the value without quotes and escapes, as {@link EnvExpansion} reads it
   */
  public record Assignment(String name, String template, int line) {}

  /**
   * Parses a file. A name without a value is skipped: it passes on a variable of the environment,
   * which a program inherits anyway.
   *
   * @throws FormatException if the file is malformed
   */
  public static EnvFile parse(byte[] utf8) {
    SourceText source =
        new SourceText(TextEncoding.withoutBom(TextEncoding.decode(utf8, StandardCharsets.UTF_8)));
    return new EnvFile(source.text(), new Parser(source).assignments());
  }

  /**
   * Returns the variables as far as the file alone defines them. References to other variables stay
   * as written.
   *
   * @throws FormatException if a reference is malformed, or the values exceed a limit
   */
  public Map<String, Property> properties() {
    Map<String, Property> properties = new LinkedHashMap<>();
    var expansion =
        EnvExpansion.partial(
            name -> Optional.ofNullable(properties.get(name)).map(Property::value));
    for (Assignment each : assignments) {
      properties.put(
          each.name,
          new Property(
              each.name, expansion.valueOf(each), Property.ValueKind.STRING, each.line, 0));
    }
    return Collections.unmodifiableMap(properties);
  }

  private static final class Parser {
    private final SourceText source;
    private final String text;
    private int offset;

    Parser(SourceText source) {
      this.source = source;
      this.text = source.text();
    }

    List<Assignment> assignments() {
      List<Assignment> all = new ArrayList<>();
      while (offset < text.length()) {
        if (skip(SPACE) || skip(COMMENT)) {
          continue;
        }
        int line = source.lineOf(offset);
        skip(EXPORT);
        String name = take(NAME);
        if (!name.isEmpty() && skip(SEPARATOR)) {
          all.add(new Assignment(name, template(), line));
        } else if (!skip(LINE_END)) {
          throw source.error(
              offset, "Expected NAME=value, with only letters, digits and _.-[] in the name.");
        }
      }
      return List.copyOf(all);
    }

    private String template() {
      if (text.startsWith("'", offset)) {
        return quoted().replace("\\'", "'").replace("$", "$$");
      } else if (text.startsWith("\"", offset)) {
        return ESCAPE
            .matcher(quoted())
            .replaceAll(escape -> Matcher.quoteReplacement(unescape(escape.group(1))));
      }
      String beforeComment = take(REST_OF_LINE).split(" #", 2)[0];
      return TRAILING_SPACE.matcher(beforeComment).replaceFirst("");
    }

    /** Reads the text between two quotes, which may span lines. */
    private String quoted() {
      int open = offset;
      for (int i = open + 1; i < text.length(); i += text.charAt(i) == '\\' ? 2 : 1) {
        if (text.charAt(i) == text.charAt(open)) {
          offset = i + 1;
          return text.substring(open + 1, i);
        }
      }
      throw source.error(open, "The quote is not closed.");
    }

    private static String unescape(String code) {
      return switch (code.charAt(0)) {
        case '$' -> "$$";
        case 'a' -> "\007";
        case 'v' -> "\013";
        // Compose drops the zero of an invalid octal escape.
        case '0' ->
            code.matches("0[0-3][0-7]{2}")
                ? Character.toString(Integer.parseInt(code, 8))
                : "\\" + code.substring(1);
        default -> ("\\" + code).translateEscapes();
      };
    }

    private String take(Pattern token) {
      int start = offset;
      skip(token);
      return text.substring(start, offset);
    }

    private boolean skip(Pattern token) {
      Matcher matcher = token.matcher(text).region(offset, text.length());
      boolean isNext = matcher.lookingAt();
      if (isNext) {
        offset = matcher.end();
      }
      return isNext;
    }
  }
}
