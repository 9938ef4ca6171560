package dev.muster.config.schema;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import dev.muster.config.ConfigLimits;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.item.Content;
import dev.muster.config.schema.Schemas.Schema;
import dev.muster.config.schema.Schemas.Scope;
import dev.muster.error.ErrorCode;
import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.Problem;
import dev.muster.format.parse.Documents;
import dev.muster.format.parse.Syntax;
import dev.muster.format.schema.SchemaCheck;
import dev.muster.store.core.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Validates content against its format's syntax and the schemas that cover it. */
public final class ContentValidator {
  /** Parses the content once for all schemas. */
  private static final class ParsedContent {
    private final String item;
    private final Content content;
    private final Format format;
    private @Nullable Documents documents;

    private ParsedContent(String item, Content content) {
      this.item = item;
      this.content = content;
      this.format = content.format(item);
    }

    /** Parses the content, or throws a {@link FormatException} if it is malformed. */
    private Documents documents() {
      if (documents == null) {
        documents = content.documents(item);
      }
      return documents;
    }

    /** Returns whether this is another program's {@code .conf} file, which is not HOCON. */
    private boolean isPlainText() {
      return content.requiredFormat(item) != format
          && !Syntax.check(format, content.type(), content.data().array()).isEmpty();
    }
  }

  /** A minimum weight also bounds the number of entries. */
  private static final int WEIGHT_MIN =
      (int) (ConfigLimits.COMPILED_BYTES_MAX / ConfigLimits.COMPILED_SCHEMAS_MAX);

  /** Compiled schemas by the identity of their source. */
  private final LoadingCache<Bytes, SchemaCheck> compiled =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumWeight(ConfigLimits.COMPILED_BYTES_MAX)
          .weigher((Bytes source, SchemaCheck check) -> Math.max(WEIGHT_MIN, source.length()))
          .build(source -> SchemaCheck.compile(source.array()));

  /**
   * Checks imported or restored content. Unlike an empty request body, which is usually a mistake,
   * an empty JSON or XML item is legitimate here: Apollo and Consul have them.
   */
  public static @Nullable Rejected checkSyntaxUnlessBlank(String item, Content content) {
    Rejected malformed = checkSyntax(item, content);
    return malformed == null || content.isBlank() ? null : malformed;
  }

  /** Returns the syntax errors as a rejection, or null if there are none. */
  public static @Nullable Rejected checkSyntax(String item, Content content) {
    Format format = content.requiredFormat(item);
    List<Problem> problems = Syntax.check(format, content.type(), content.data().array());
    if (problems.isEmpty()) {
      return null;
    }

    String remedy =
        format == Format.JSON && Syntax.isLenientJson(content.data().array())
            ? " Muster stores a dialect of JSON, such as one with comments, only with the content type "
                + Content.TYPE_OPAQUE
                + "."
            : "";
    return new Rejected(
        ErrorCode.INVALID_CONTENT,
        "Invalid %s. %s%s".formatted(format, problems.get(0), remedy),
        Map.of("format", format.contentType(), "problems", problems));
  }

  /**
   * Returns the rejection of YAML with a {@linkplain Syntax#findFalseSpace false space}, or null.
   * Applications load such a file, so this check is only for text that a person has just written.
   */
  public static @Nullable Rejected checkSpaces(String item, Content content) {
    String text = content.format(item) == Format.YAML ? content.text() : null;
    Problem problem = text == null ? null : Syntax.findFalseSpace(text);
    return problem == null
        ? null
        : new Rejected(
            ErrorCode.INVALID_CONTENT,
            problem.toString(),
            Map.of("format", Format.YAML.contentType(), "problems", List.of(problem)));
  }

  /**
   * Keeps only the positions of a secret's syntax errors. A parser's message can quote a password,
   * as in "Undefined alias *hunter2", and errors end up in logs.
   */
  public static Rejected withoutQuotes(Rejected malformed) {
    if (!(malformed.members().get("problems") instanceof List<?> quoting)) {
      return malformed;
    }
    List<Problem> problems =
        quoting.stream()
            .map(Problem.class::cast)
            .map(each -> new Problem(each.line(), each.column(), "The syntax is invalid."))
            .toList();
    Map<String, Object> members = new HashMap<>(malformed.members());
    members.put("problems", problems);
    return new Rejected(
        malformed.code(),
        "Invalid secret. %s The cause may quote it, so only 'muster config diff ITEM FILE --show-secrets' prints that."
            .formatted(problems.get(0)),
        members);
  }

  /** Returns the schema violations as a rejection, or null if there are none. */
  public @Nullable Rejected checkSchemas(String item, List<Schema> covering, Content content) {
    List<Violation> violations = new ArrayList<>();
    ParsedContent parsed = new ParsedContent(item, content);
    for (Schema schema : covering) {
      SchemaCheck check = compiled.get(schema.node().data());
      violations.addAll(
          violations(schema, schema.enforcesFormats() ? check : check.ignoringFormats(), parsed));
    }
    if (violations.isEmpty()) {
      return null;
    }
    Violation first = violations.get(0);
    return new Rejected(
        ErrorCode.SCHEMA_VIOLATION,
        "The content violates the schema of '%s': %s%s"
            .formatted(
                first.schema(),
                first.line() == 0 ? "" : "line " + first.line() + ": ",
                first.message()),
        Map.of(
            "problems",
            violations.subList(0, Math.min(violations.size(), ConfigLimits.VIOLATIONS_MAX))));
  }

  /** Returns the violations of one schema, in line order. */
  public static List<Violation> violations(
      String item, Schema schema, SchemaCheck check, Content content) {
    return violations(schema, check, new ParsedContent(item, content));
  }

  private static List<Violation> violations(
      Schema schema, SchemaCheck check, ParsedContent parsed) {
    Content content = parsed.content;
    Format format = parsed.format;
    if (!format.isStructured() || format == Format.XML || parsed.isPlainText()) {
      // Spring clients load an opaque item by its name, so it must not escape the schema.
      boolean mayBeLayer =
          content.isOpaque()
              && Format.ofName(parsed.item)
                  .filter(named -> named == Format.YAML || named == Format.PROPERTIES)
                  .isPresent();
      return schema.scope() == Scope.PREFIX && !mayBeLayer
          ? List.of()
          : List.of(
              new Violation(
                  schema.target(),
                  "",
                  0,
                  "A schema applies to JSON, YAML, TOML, HOCON or properties, not to "
                      + content.type()
                      + "."));
    }
    try {
      return check.check(parsed.documents()).stream()
          .map(each -> new Violation(schema.target(), each.pointer(), each.line(), each.message()))
          .toList();
    } catch (FormatException uncheckable) {
      return uncheckable.problems().stream()
          .map(problem -> new Violation(schema.target(), "", problem.line(), problem.message()))
          .toList();
    }
  }
}
