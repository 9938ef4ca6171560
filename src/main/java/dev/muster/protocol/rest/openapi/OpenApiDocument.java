package dev.muster.protocol.rest.openapi;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.Endpoint;
import dev.muster.protocol.rest.binding.JsonBodyReader.Component;
import io.quarkus.smallrye.openapi.OpenApiFilter;
import jakarta.ws.rs.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.openapi.OASFactory;
import org.eclipse.microprofile.openapi.OASFilter;
import org.eclipse.microprofile.openapi.models.Components;
import org.eclipse.microprofile.openapi.models.OpenAPI;
import org.eclipse.microprofile.openapi.models.Operation;
import org.eclipse.microprofile.openapi.models.PathItem;
import org.eclipse.microprofile.openapi.models.media.MediaType;
import org.eclipse.microprofile.openapi.models.media.Schema;
import org.eclipse.microprofile.openapi.models.parameters.Parameter;
import org.eclipse.microprofile.openapi.models.responses.APIResponse;
import org.jboss.jandex.ClassInfo;
import org.jboss.jandex.IndexView;

/** Completes the OpenAPI document that SmallRye derives from the resources, at build time. */
@OpenApiFilter(stages = OpenApiFilter.RunStage.BUILD)
public class OpenApiDocument implements OASFilter {
  /** The operations that document HEAD. Every GET supports it, but only raw content needs it. */
  private static final Set<String> WITH_HEAD = Set.of("getConfig", "readNode");

  /** Java types that the scanner finds but that are never sent. */
  private static final String INTERNAL_TYPES =
      "Versioned.*|HttpResult|Buffer|ByteBuf|Bytes|ConsumerRoutingContext|JsonNode(Type)?|JsonText";

  private final IndexView index;

  public OpenApiDocument(IndexView index) {
    this.index = index;
  }

  @Override
  public void filterOpenAPI(OpenAPI document) {
    Components components = document.getComponents();
    Map<String, Endpoint> endpoints = new HashMap<>();
    for (ClassInfo type : index.getKnownClasses()) {
      // The Java client is compiled into the server, and has its own records of the same names.
      String name = type.name().toString();
      if (!name.startsWith("dev.muster.") || name.startsWith("dev.muster.client.")) {
        continue;
      }
      if (type.hasDeclaredAnnotation(Path.class)) {
        Endpoint.of(load(type)).forEach(endpoint -> endpoints.put(operationId(endpoint), endpoint));
      } else if (type.isRecord() && components.getSchemas().containsKey(type.simpleName())) {
        markRequired(components.getSchemas().get(type.simpleName()), load(type));
      }
    }
    for (PathItem path : document.getPaths().getPathItems().values()) {
      for (Operation operation : path.getOperations().values()) {
        unwrapResults(operation, components);
        OperationDocs.complete(
            operation, Objects.requireNonNull(endpoints.get(operation.getOperationId())));
      }
      if (path.getGET() != null && WITH_HEAD.contains(path.getGET().getOperationId())) {
        path.setHEAD(OperationDocs.head(path.getGET()));
      }
    }
    document.getPaths().getPathItems().forEach(OpenApiDocument::orderParameters);
    List.copyOf(components.getSchemas().keySet()).stream()
        .filter(name -> name.matches(INTERNAL_TYPES))
        .forEach(components::removeSchema);
    SharedComponents.addTo(components);
    document.addSecurityRequirement(
        OASFactory.createSecurityRequirement().addScheme(SharedComponents.BEARER));
  }

  /** Puts path parameters first, in path order, because generated clients take them by position. */
  private static void orderParameters(String template, PathItem path) {
    Comparator<Parameter> order =
        Comparator.comparingInt(each ->
            each.getIn() == Parameter.In.PATH
                ? template.indexOf("{" + each.getName() + "}")
                : template.length());
    for (Operation operation : path.getOperations().values()) {
      if (operation.getParameters() != null) {
        operation.setParameters(operation.getParameters().stream().sorted(order).toList());
      }
    }
  }

  private static String operationId(Endpoint endpoint) {
    return endpoint
        .method()
        .getAnnotation(org.eclipse.microprofile.openapi.annotations.Operation.class)
        .operationId();
  }

  /** Replaces {@code Versioned<T>} with {@code T}, because its other fields become headers. */
  private static void unwrapResults(Operation operation, Components components) {
    for (APIResponse response : operation.getResponses().getAPIResponses().values()) {
      MediaType json =
          response.getContent() == null
              ? null
              : response.getContent().getMediaType(HttpResult.JSON);
      if (json != null && json.getSchema() != null) {
        String name = String.valueOf(json.getSchema().getRef()).replaceAll(".*/", "");
        Schema wrapper = components.getSchemas().get(name);
        if (wrapper != null && name.startsWith("Versioned")) {
          json.setSchema(wrapper.getProperties().get("value"));
        }
      }
    }
  }

  /** Marks non-nullable components as required. Skips unrelated records of the same name. */
  private static void markRequired(Schema schema, Class<?> record) {
    List<Component> components = properties(record).toList();
    Set<String> names = components.stream().map(Component::name).collect(Collectors.toSet());
    if (schema.getProperties() != null && names.equals(schema.getProperties().keySet())) {
      Set<String> required =
          new LinkedHashSet<>(Objects.requireNonNullElse(schema.getRequired(), List.of()));
      components.stream().filter(Component::required).map(Component::name).forEach(required::add);
      schema.setRequired(required.isEmpty() ? null : List.copyOf(required));
    }
  }

  private static Stream<Component> properties(Class<?> record) {
    return Arrays.stream(record.getRecordComponents())
        .flatMap(each ->
            each.getAccessor().isAnnotationPresent(JsonUnwrapped.class)
                    && each.getType().isRecord()
                    && Component.of(each).required()
                ? properties(each.getType())
                : Stream.of(Component.of(each)));
  }

  private static Class<?> load(ClassInfo type) {
    try {
      return Class.forName(type.name().toString(), false, OpenApiDocument.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }
}
