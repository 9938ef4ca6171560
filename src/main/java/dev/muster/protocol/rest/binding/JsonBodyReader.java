package dev.muster.protocol.rest.binding;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.Bodies;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.MultivaluedMap;
import jakarta.ws.rs.ext.Provider;
import java.io.InputStream;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import org.jboss.resteasy.reactive.server.spi.ResteasyReactiveResourceInfo;
import org.jboss.resteasy.reactive.server.spi.ServerMessageBodyReader;
import org.jboss.resteasy.reactive.server.spi.ServerRequestContext;
import org.jboss.resteasy.reactive.server.vertx.VertxResteasyReactiveRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Binds JSON bodies to records. JAX-RS readers are synchronous, so {@link #prefetch} does the work
 * first: it enforces size and time limits and decodes large bodies on a worker.
 */
@Provider
@Consumes({MediaType.APPLICATION_JSON, MediaType.WILDCARD})
public class JsonBodyReader implements ServerMessageBodyReader<Record> {
  private static final String BODY = JsonBodyReader.class.getName();

  private static final ClassValue<List<Component>> COMPONENTS =
      new ClassValue<>() {
        @Override
        protected List<Component> computeValue(Class<?> type) {
          return Arrays.stream(type.getRecordComponents()).map(Component::of).toList();
        }
      };

  /** A record component as a JSON field. It is required unless it is {@code @Nullable}. */
  public record Component(String name, Method accessor, boolean required) {
    public static Component of(RecordComponent component) {
      JsonProperty named = component.getAccessor().getAnnotation(JsonProperty.class);
      component.getAccessor().setAccessible(true);
      return new Component(
          named == null || named.value().isEmpty() ? component.getName() : named.value(),
          component.getAccessor(),
          !component.getAnnotatedType().isAnnotationPresent(Nullable.class));
    }
  }

  static Uni<Void> prefetch(
      Endpoint.Body body, ContainerRequestContext request, RoutingContext context) {
    request.setEntityStream(InputStream.nullInputStream());
    return read(body, context).invoke(value -> context.put(BODY, value)).replaceWithVoid();
  }

  /** Reads and validates a body. The result is null if an optional body is missing. */
  static Uni<?> read(Endpoint.Body body, RoutingContext context) {
    Uni<?> decoded =
        body.required()
            ? Bodies.json(context, body.type(), body.maxBytes())
            : Bodies.optionalJson(context, body.type());
    return decoded.invoke(value -> requireFields(value, ""));
  }

  /** Fails with {@link ErrorCode#MISSING_FIELD} if a decoded value lacks a required field. */
  public static void requireFields(@Nullable Object value, String path) {
    String missing = findMissing(value);
    if (missing != null) {
      String field =
          path.isEmpty() && missing.startsWith(".") ? missing.substring(1) : path + missing;
      throw new MusterException(ErrorCode.MISSING_FIELD, "The field '" + field + "' is required.")
          .with("field", field);
    }
  }

  /** Returns the way to the first missing field, such as {@code .items[2].name}, or null. */
  private static @Nullable String findMissing(@Nullable Object value) {
    if (value instanceof List<?> list) {
      for (int i = 0; i < list.size(); i++) {
        String missing = findMissing(list.get(i));
        if (missing != null) {
          return "[" + i + "]" + missing;
        }
      }
    } else if (value instanceof Record) {
      for (Component component : COMPONENTS.get(value.getClass())) {
        Object member;
        try {
          member = component.accessor.invoke(value);
        } catch (ReflectiveOperationException e) {
          throw new LinkageError(component.name, e);
        }
        String missing = member == null && component.required ? "" : findMissing(member);
        if (missing != null) {
          return "." + component.name + missing;
        }
      }
    }
    return null;
  }

  @Override
  public boolean isReadable(
      Class<?> type, Type genericType, ResteasyReactiveResourceInfo target, MediaType mediaType) {
    return type.isRecord();
  }

  @Override
  public boolean isReadable(
      Class<?> type, Type genericType, Annotation[] annotations, MediaType mediaType) {
    return type.isRecord();
  }

  @Override
  public @Nullable Record readFrom(
      Class<Record> type, Type genericType, MediaType mediaType, ServerRequestContext context) {
    return ((VertxResteasyReactiveRequestContext) context).getContext().remove(BODY);
  }

  @Override
  public Record readFrom(
      Class<Record> type,
      Type genericType,
      Annotation[] annotations,
      MediaType mediaType,
      MultivaluedMap<String, String> headers,
      InputStream entity) {
    throw new UnsupportedOperationException("Reader interceptors are not supported.");
  }
}
