package dev.muster.format.parse;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderClasspath;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigIncluderURL;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigValue;
import dev.muster.format.FormatException;
import dev.muster.format.SourceText;
import dev.muster.format.Span;
import dev.muster.format.Value;
import dev.muster.format.Value.Mapping;
import dev.muster.format.Value.Member;
import dev.muster.format.Value.Scalar;
import dev.muster.format.Value.ScalarType;
import dev.muster.format.Value.Sequence;
import java.io.File;
import java.net.URL;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a standalone HOCON text, without includes, environment variables or system properties.
 * Substitutions that the text does not define become references; see {@link HoconReferences}.
 * Duplicate keys are legal, and the later one wins. The parser reports lines but not columns.
 */
final class HoconReader {
  private static final ConfigParseOptions PARSE =
      ConfigParseOptions.defaults()
          .setSyntax(ConfigSyntax.CONF)
          .setOriginDescription("item")
          .setIncluder(new NoIncludes());

  /** Matches the origin that the library prepends to its messages. */
  private static final Pattern ORIGIN = Pattern.compile("^item: \\d+: ");

  private final SizeCounter count = new SizeCounter();
  private final HoconReferences references;

  private HoconReader(HoconReferences references) {
    this.references = references;
  }

  static Value read(SourceText source) {
    try {
      ConfigObject parsed = parse(source);
      String quoted = HoconLeaves.quoteConcatenatedNumbers(source.text());
      ConfigObject root = quoted.equals(source.text()) ? parsed : parse(quoted);
      HoconGrowth.requireBounded(root);
      HoconReferences references = new HoconReferences(root);
      return new HoconReader(references).value(references.resolve(), root, 0);
    } catch (ConfigException e) {
      throw toFormatException(source, e);
    }
  }

  /** Checks the syntax without resolving substitutions. */
  static void check(SourceText source) {
    try {
      var _ = ParseLimit.call(source, () -> HoconLeaves.of(parse(source)));
    } catch (ConfigException e) {
      throw toFormatException(source, e);
    }
  }

  private static ConfigObject parse(SourceText source) {
    HoconScan.check(source);
    return parse(source.text());
  }

  /** Parses a text that derives from one that {@link HoconScan} has accepted. */
  static ConfigObject parse(String text) {
    return ConfigFactory.parseString(text, PARSE).root();
  }

  /**
   * Converts a library error. It has only a line number, so the column is that of the line's first
   * non-blank char.
   */
  private static FormatException toFormatException(SourceText source, ConfigException e) {
    ConfigOrigin origin = e.origin();
    int line = origin == null ? 1 : Math.max(1, origin.lineNumber());
    String message = ORIGIN.matcher(String.valueOf(e.getMessage())).replaceFirst("");
    int advice = message.indexOf(" (if you intended");
    message = advice < 0 ? message : message.substring(0, advice);
    int start = source.lineStart(line);
    int end = source.lineEnd(start);
    while (start < end && source.text().charAt(start) <= ' ') {
      start++;
    }
    return source.error(start, ParserMessages.of(message));
  }

  /**
   * Converts a resolved value.
   *
   * @param unresolved the unresolved value, if any. It supplies the position, because a resolved
   *     value has the line of its target.
   */
  private Value value(ConfigValue value, @Nullable ConfigValue unresolved, int depth) {
    Span span = spanOf(unresolved == null ? value : unresolved);
    count.add(1, depth, span);
    try {
      if (value instanceof ConfigObject object) {
        return mapping(object, unresolved instanceof ConfigObject all ? all : null, span, depth);
      }
      if (value instanceof ConfigList list) {
        List<Value> items = new ArrayList<>();
        ConfigList all =
            unresolved instanceof ConfigList same && same.size() == list.size() ? same : null;
        for (int i = 0; i < list.size(); i++) {
          items.add(value(list.get(i), all == null ? null : all.get(i), depth + 1));
        }
        return new Sequence(items, false, span);
      }
      return scalar(value, span);
    } catch (ConfigException.NotResolved e) {
      throw new FormatException(span, "This substitution cannot be resolved.");
    }
  }

  private Mapping mapping(
      ConfigObject object, @Nullable ConfigObject unresolved, Span span, int depth) {
    Map<String, Member> unordered = new TreeMap<>();
    for (Map.Entry<String, ConfigValue> entry : object.entrySet()) {
      ConfigValue original = unresolvedMember(unresolved, entry.getKey());
      Value value = value(entry.getValue(), original, depth + 1);
      unordered.put(entry.getKey(), new Member(value.span(), value));
    }
    // The library's maps are unordered, so members are sorted by line.
    Map<String, Member> members = new LinkedHashMap<>();
    unordered.entrySet().stream()
        .sorted(Comparator.comparingInt(member -> member.getValue().name().line()))
        .forEach(member -> members.put(member.getKey(), member.getValue()));
    return new Mapping(members, false, span);
  }

  private static @Nullable ConfigValue unresolvedMember(
      @Nullable ConfigObject unresolved, String name) {
    try {
      return unresolved == null ? null : unresolved.get(name);
    } catch (ConfigException.NotResolved e) {
      return null; // The object is merged with a substitution.
    }
  }

  private Scalar scalar(ConfigValue value, Span span) {
    return switch (value.valueType()) {
      case NULL -> new Scalar(ScalarType.NULL, "", span);
      case BOOLEAN -> new Scalar(ScalarType.BOOLEAN, value.unwrapped().toString(), span);
      case NUMBER -> {
        Object number = value.unwrapped();
        ScalarType type =
            number instanceof Long || number instanceof Integer
                ? ScalarType.INTEGER
                : ScalarType.DECIMAL;
        yield new Scalar(type, number.toString(), span);
      }
      default -> {
        String text = value.unwrapped().toString();
        yield HoconReferences.isMarked(text)
            ? new Scalar(ScalarType.REFERENCE, references.toReferences(value, span.line()), span)
            : new Scalar(ScalarType.STRING, text, span);
      }
    };
  }

  private static Span spanOf(ConfigValue value) {
    return Span.ofLine(Math.max(0, value.origin().lineNumber()), 0);
  }

  /** Rejects includes, in case {@link HoconScan} missed one. */
  private static final class NoIncludes
      implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderURL, ConfigIncluderClasspath {
    @Override
    public ConfigIncluder withFallback(@Nullable ConfigIncluder fallback) {
      return this; // Ignores the library's fallback, which reads files.
    }

    @Override
    public ConfigObject include(ConfigIncludeContext context, String location) {
      throw new FormatException(HoconScan.NO_INCLUDES);
    }

    @Override
    public ConfigObject includeFile(ConfigIncludeContext context, File location) {
      throw new FormatException(HoconScan.NO_INCLUDES);
    }

    @Override
    public ConfigObject includeURL(ConfigIncludeContext context, URL location) {
      throw new FormatException(HoconScan.NO_INCLUDES);
    }

    @Override
    public ConfigObject includeResources(ConfigIncludeContext context, String location) {
      throw new FormatException(HoconScan.NO_INCLUDES);
    }
  }
}
