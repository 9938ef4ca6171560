package dev.muster.protocol.rest.openapi;

import io.quarkus.smallrye.openapi.OpenApiFilter;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.eclipse.microprofile.openapi.OASFactory;
import org.eclipse.microprofile.openapi.OASFilter;
import org.eclipse.microprofile.openapi.models.OpenAPI;
import org.eclipse.microprofile.openapi.models.Operation;
import org.eclipse.microprofile.openapi.models.PathItem;
import org.eclipse.microprofile.openapi.models.media.Content;
import org.eclipse.microprofile.openapi.models.media.Schema;
import org.eclipse.microprofile.openapi.models.responses.APIResponse;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * Adds the field descriptions and examples in {@code src/main/resources/openapi} to the OpenAPI
 * document, at build time. The low priority runs it after {@link OpenApiDocument}, which adds
 * schemas and responses.
 *
 * <p>A description file maps a schema name, or several separated by commas, to field names and
 * their descriptions. These replace a description from an annotation. The fields under {@code *}
 * apply to every schema that has no other description for them. Entries that match nothing are
 * ignored here, and fail {@code ApiDescriptionsTest}.
 */
@OpenApiFilter(stages = OpenApiFilter.RunStage.BUILD, priority = 0)
public class ApiDescriptions implements OASFilter {
  static final String ANY_SCHEMA = "*";
  static final String REQUEST = "request";

  private static final List<String> DESCRIPTION_FILES =
      List.of(
          "shared",
          "access",
          "bridges",
          "promotion",
          "cluster",
          "config",
          "coordination",
          "delivery",
          "discovery",
          "impact",
          "restarts",
          "sources",
          "search",
          "webhooks");

  @Override
  public void filterOpenAPI(OpenAPI document) {
    Map<String, Map<String, String>> descriptions = descriptions();
    Map<String, String> shared = descriptions.getOrDefault(ANY_SCHEMA, Map.of());
    document
        .getComponents()
        .getSchemas()
        .forEach(
            (name, schema) -> describe(schema, descriptions.getOrDefault(name, Map.of()), shared));

    Map<String, Map<String, Map<String, Object>>> examples = examples();
    for (PathItem path : document.getPaths().getPathItems().values()) {
      for (Operation operation : path.getOperations().values()) {
        addExamples(operation, examples.getOrDefault(operation.getOperationId(), Map.of()));
      }
    }
    document
        .getComponents()
        .getResponses()
        .forEach((name, response) ->
            examples
                .getOrDefault(name, Map.of())
                .values()
                .forEach(byType -> addExamples(response, byType)));
  }

  /** Returns the descriptions by schema and field. Fails if a field is described twice. */
  static Map<String, Map<String, String>> descriptions() {
    Map<String, Map<String, String>> bySchema = new HashMap<>();
    for (String file : DESCRIPTION_FILES) {
      Map<String, Map<String, String>> entries = read(file);
      for (var entry : entries.entrySet()) {
        for (String schema : entry.getKey().split(", *", -1)) {
          Map<String, String> fields = bySchema.computeIfAbsent(schema, name -> new HashMap<>());
          for (var field : entry.getValue().entrySet()) {
            if (fields.put(field.getKey(), field.getValue()) != null) {
              throw new IllegalStateException(
                  schema + "." + field.getKey() + " is described twice");
            }
          }
        }
      }
    }
    return bySchema;
  }

  /** Returns the examples by operation id, then {@link #REQUEST} or status, then media type. */
  static Map<String, Map<String, Map<String, Object>>> examples() {
    return read("examples");
  }

  private static void describe(Schema schema, Map<String, String> own, Map<String, String> shared) {
    if (schema.getProperties() == null) {
      return;
    }
    schema
        .getProperties()
        .forEach((name, field) -> {
          if (own.containsKey(name)) {
            field.setDescription(own.get(name));
          } else if (field.getDescription() == null) {
            field.setDescription(shared.get(name));
          }
        });
  }

  private static void addExamples(Operation operation, Map<String, Map<String, Object>> examples) {
    if (operation.getRequestBody() != null) {
      setExamples(
          operation.getRequestBody().getContent(), examples.getOrDefault(REQUEST, Map.of()));
    }
    operation
        .getResponses()
        .getAPIResponses()
        .forEach(
            (status, response) -> addExamples(response, examples.getOrDefault(status, Map.of())));
  }

  /** Adds examples to a copy of the content, which an operation's successful responses share. */
  private static void addExamples(APIResponse response, Map<String, Object> byType) {
    if (byType.isEmpty() || response.getContent() == null) {
      return;
    }
    Content copy = OASFactory.createContent();
    response
        .getContent()
        .getMediaTypes()
        .forEach(
            (type, media) -> copy.addMediaType(type, SharedComponents.media(media.getSchema())));
    setExamples(copy, byType);
    response.setContent(copy);
  }

  private static void setExamples(@Nullable Content content, Map<String, Object> byType) {
    byType.forEach((type, example) -> {
      if (content != null && content.hasMediaType(type)) {
        content.getMediaType(type).setExample(example);
      }
    });
  }

  @SuppressWarnings("unchecked") // The files are part of the source, and a test reads them all.
  private static <T> Map<String, T> read(String file) {
    String resource = "/openapi/" + file + ".yaml";
    try (InputStream in = ApiDescriptions.class.getResourceAsStream(resource)) {
      Load yaml = new Load(LoadSettings.builder().setLabel(resource).build());
      return (Map<String, T>) yaml.loadFromInputStream(Objects.requireNonNull(in, resource));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
