package dev.muster.format.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.JsonSchema;
import com.networknt.schema.JsonSchemaException;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.ValidationMessage;
import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.FormatLimits;
import dev.muster.format.Value;
import dev.muster.format.parse.Documents;
import dev.muster.format.parse.ParserMessages;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * A compiled JSON Schema that validates JSON, YAML, TOML, HOCON and properties. The dialect is
 * 2020-12, unless {@code $schema} names 2019-09, draft-07, draft-06 or draft-04.
 *
 * <ul>
 *   <li>Properties are nested first: {@code a.b[0]=1} is validated as {@code {"a":{"b":["1"]}}}. A
 *       string is converted to a number or boolean only where the schema requires one.
 *   <li>TOML dates and times and unresolved HOCON substitutions are strings.
 *   <li>Nothing is fetched: references must point into the schema itself.
 *   <li>Patterns use RE2, which runs in linear time and has no look-ahead or back references.
 *   <li>The formats of 2020-12 are enforced, except for {@code regex}.
 * </ul>
 *
 * <p>Instances are immutable and thread-safe. Cache them, because compiling costs more than
 * validating.
 */
public final class SchemaCheck {
  /**
   * A converted value can activate conditions that require further conversions. A few rounds
   * suffice.
   */
  private static final int COERCION_ROUNDS_MAX = 8;

  /**
   * A schema violation.
   *
   * @param pointer a JSON pointer (RFC 6901) into the content; empty for the root
   * @param line 1-based; 0 if unknown
   */
  public record Violation(String pointer, int line, String message) {}

  private final JsonSchema schema;
  private final boolean enforcesFormats;

  private SchemaCheck(JsonSchema schema, boolean enforcesFormats) {
    this.schema = schema;
    this.enforcesFormats = enforcesFormats;
  }

  /**
   * Compiles a schema from JSON.
   *
   * @throws FormatException if the schema is malformed or too large, or has an unsupported pattern
   *     or an external reference
   */
  public static SchemaCheck compile(byte[] schema) {
    return new SchemaCheck(SchemaCompiler.compile(schema), true);
  }

  /** Returns this schema with {@code format} as a mere annotation. */
  public SchemaCheck ignoringFormats() {
    return new SchemaCheck(schema, false);
  }

  /**
   * Returns the violations of each {@link ProfileOverlays overlay} in line order, at most {@link
   * FormatLimits#PROBLEMS_MAX}.
   *
   * @throws FormatException if the content is XML, or validation exceeds {@link
   *     FormatLimits#SCHEMA_STEPS_MAX} steps
   */
  public List<Violation> check(Documents documents) {
    if (documents.format() == Format.XML) {
      throw new FormatException("A JSON Schema does not apply to XML.");
    }
    List<Value> roots = ProfileOverlays.of(documents);
    int stepsMax = FormatLimits.SCHEMA_STEPS_MAX / roots.size();
    return roots.stream()
        .flatMap(root -> check(documents.format(), root, stepsMax).stream())
        .distinct()
        .sorted(Comparator.comparingInt(Violation::line).thenComparing(Violation::pointer))
        .limit(FormatLimits.PROBLEMS_MAX)
        .toList();
  }

  private List<Violation> check(Format format, Value root, int stepsMax) {
    if (format != Format.PROPERTIES) {
      return violations(run(JsonTrees.of(root, Map.of()), stepsMax), root);
    }
    NestedProperties nested = NestedProperties.of(root);
    return nested.conflicts().isEmpty()
        ? checkWithCoercion(nested.root(), stepsMax)
        : nested.conflicts();
  }

  private List<Violation> checkWithCoercion(Value root, int stepsMax) {
    Map<String, JsonNode> coerced = new HashMap<>();
    for (int round = 1; ; round++) {
      Set<ValidationMessage> messages = run(JsonTrees.of(root, coerced), stepsMax);
      boolean changed = false;
      for (ValidationMessage message : messages) {
        changed |= Coercion.add(message, coerced);
      }
      if (!changed || round == COERCION_ROUNDS_MAX) {
        return violations(messages, root);
      }
    }
  }

  private Set<ValidationMessage> run(JsonNode content, int stepsMax) {
    try {
      return schema.validate(
          new StepLimit(stepsMax, enforcesFormats), content, OutputFormat.DEFAULT);
    } catch (JsonSchemaException e) {
      throw new FormatException("The schema cannot be applied: " + e.getMessage());
    } catch (StackOverflowError e) {
      // The library recurses without limit on a schema that refers to itself for the same value.
      throw new FormatException("The schema has a circular reference.");
    }
  }

  private static List<Violation> violations(Set<ValidationMessage> messages, Value root) {
    return messages.stream()
        .limit(FormatLimits.PROBLEMS_MAX)
        .map(message ->
            new Violation(
                message.getInstanceLocation().toString(),
                JsonTrees.line(root, message.getInstanceLocation(), message.getProperty()),
                ParserMessages.of(message.getError())))
        .toList();
  }

  /**
   * Limits the number of steps. Every keyword reads the execution config once, so that call is
   * counted.
   */
  private static final class StepLimit extends ExecutionContext {
    private final int stepsMax;
    private int steps;

    private StepLimit(int stepsMax, boolean enforcesFormats) {
      super(config(enforcesFormats));
      this.stepsMax = stepsMax;
    }

    private static ExecutionConfig config(boolean enforcesFormats) {
      ExecutionConfig config = new ExecutionConfig();
      config.setLocale(Locale.ENGLISH);
      config.setFormatAssertionsEnabled(enforcesFormats);
      return config;
    }

    @Override
    public ExecutionConfig getExecutionConfig() {
      steps++;
      if (steps > stepsMax) {
        throw new FormatException("Schema validation takes more than " + stepsMax + " steps.");
      }
      return super.getExecutionConfig();
    }
  }
}
