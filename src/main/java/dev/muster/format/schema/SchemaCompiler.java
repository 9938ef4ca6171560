package dev.muster.format.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.JsonMetaSchema;
import com.networknt.schema.JsonSchema;
import com.networknt.schema.JsonSchemaException;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.PathType;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaValidatorsConfig;
import com.networknt.schema.SpecVersion.VersionFlag;
import com.networknt.schema.ValidationMessage;
import com.networknt.schema.resource.InputStreamSource;
import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.FormatLimits;
import dev.muster.format.ParseStrings;
import dev.muster.format.Problem;
import dev.muster.format.parse.Document;
import dev.muster.format.parse.ParserMessages;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Compiles a schema, and reports its errors up front instead of at first use. */
final class SchemaCompiler {
  private static final String BUNDLED_SCHEMA_PREFIX = "classpath:draft";

  private static final SchemaValidatorsConfig CONFIG =
      SchemaValidatorsConfig.builder()
          .pathType(PathType.JSON_POINTER)
          .locale(Locale.ENGLISH)
          .regularExpressionFactory(regex -> Patterns.compile(regex)::matches)
          // Both options would cache a subschema for every path that leads to it, without limit.
          .cacheRefs(false)
          .preloadJsonSchema(false)
          .build();

  static JsonSchema compile(byte[] schema) {
    if (schema.length > FormatLimits.SCHEMA_BYTES_MAX) {
      throw new FormatException(
          "The schema has %s bytes; %s are allowed."
              .formatted(schema.length, FormatLimits.SCHEMA_BYTES_MAX));
    }
    JsonNode node = JsonTrees.of(Document.parse(Format.JSON, schema).root(), Map.of());
    if (!node.isObject() && !node.isBoolean()) {
      throw new FormatException("A schema must be an object, true or false.");
    }
    VersionFlag version = version(node);
    SchemaWalk.check(node);
    SchemaCycles.check(node);
    try {
      // Each schema gets its own factory, so that its embedded resources stay private.
      JsonSchemaFactory factory = factory(version);
      Set<ValidationMessage> problems =
          factory.getSchema(SchemaLocation.of(version.getId()), CONFIG).validate(node);
      if (!problems.isEmpty()) {
        throw new FormatException(problems.stream().map(SchemaCompiler::problem).toList());
      }
      return factory.getSchema(node, CONFIG);
    } catch (JsonSchemaException e) {
      throw new FormatException("The schema is malformed: " + e.getMessage());
    }
  }

  private static Problem problem(ValidationMessage message) {
    return new Problem(
        0,
        0,
        "The schema is malformed at '"
            + message.getInstanceLocation()
            + "': "
            + ParserMessages.of(message.getError()));
  }

  private static VersionFlag version(JsonNode schema) {
    JsonNode declared = schema.get("$schema");
    if (declared == null) {
      return VersionFlag.V202012;
    }
    String id = declared.asText();
    String plain = id.endsWith("#") ? id.substring(0, id.length() - 1) : id;
    for (VersionFlag version : VersionFlag.values()) {
      if (version.getId().replace("#", "").equals(plain)) {
        return version;
      }
    }
    List<String> supported = Arrays.stream(VersionFlag.values()).map(VersionFlag::getId).toList();
    throw new FormatException(
        "The $schema '%s' is not supported. Use one of %s"
            .formatted(ParseStrings.shorten(id), supported));
  }

  private static JsonSchemaFactory factory(VersionFlag version) {
    JsonMetaSchema dialect =
        JsonMetaSchema.builder(JsonSchemaFactory.checkVersion(version).getInstance())
            .formats(EnforcedFormat::select)
            .build();
    return JsonSchemaFactory.getInstance(
        version,
        builder ->
            builder
                .metaSchema(dialect)
                .schemaLoaders(loaders -> loaders.add(iri -> loadBundledOnly(iri.toString()))));
  }

  /**
   * Returns null to let the library load its bundled meta-schemas. Rejects all other IRIs, which
   * would cause network or file access.
   */
  private static @Nullable InputStreamSource loadBundledOnly(String iri) {
    if (iri.startsWith(BUNDLED_SCHEMA_PREFIX)) {
      return null;
    }
    throw new JsonSchemaException(
        "The reference "
            + ParseStrings.shorten(iri)
            + " points outside the schema. Embed its target under $defs.");
  }

  private SchemaCompiler() {}
}
