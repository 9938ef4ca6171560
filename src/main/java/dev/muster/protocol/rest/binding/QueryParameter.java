package dev.muster.protocol.rest.binding;

import dev.muster.error.MusterException;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.Query;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.DefaultValue;
import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedElement;
import java.util.List;
import java.util.Set;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/**
 * A declared query parameter. JAX-RS would read {@code force=yes} as false and return 404 for a
 * malformed number, so values are validated before they are bound.
 *
 * @param allowed the permitted strings, or empty for any
 * @param omitted the value of a parameter that was not sent
 */
record QueryParameter(
    Class<?> type, long min, long max, List<String> allowed, @Nullable Object omitted) {
  /** The parameters in which a client may send back an ETag as it has received it. */
  private static final Set<String> REVISIONS = Set.of("revision", "base");

  static QueryParameter of(AnnotatedElement declaration, Class<?> type) {
    Min min = declaration.getAnnotation(Min.class);
    Max max = declaration.getAnnotation(Max.class);
    Schema schema = declaration.getAnnotation(Schema.class);
    Class<?> boxed = MethodType.methodType(type).wrap().returnType();
    long typeMax = boxed == Integer.class ? Integer.MAX_VALUE : Long.MAX_VALUE;
    return new QueryParameter(
        boxed,
        min == null ? 0 : min.value(),
        max == null ? typeMax : max.value(),
        schema == null ? List.of() : List.of(schema.enumeration()),
        omitted(declaration, type, boxed));
  }

  private static @Nullable Object omitted(
      AnnotatedElement declaration, Class<?> type, Class<?> boxed) {
    DefaultValue declared = declaration.getAnnotation(DefaultValue.class);
    String text = declared != null ? declared.value() : type.isPrimitive() ? "0" : null;
    if (text == null || boxed == String.class) {
      return text;
    }
    return boxed == Boolean.class ? Boolean.valueOf(text) : number(boxed, Long.parseLong(text));
  }

  private static Object number(Class<?> type, long value) {
    return type == Integer.class ? (Object) (int) value : (Object) value;
  }

  /** Validates the value and returns it in the parameter's type. */
  @Nullable Object value(Query query, String name) {
    String text = query.text(name);
    if (text == null) {
      return omitted;
    }
    if (type == Boolean.class) {
      return query.flag(name);
    }
    if (type == Long.class && REVISIONS.contains(name)) {
      Long revision = EntityTag.parse(text);
      if (revision != null && revision >= min && revision <= max) {
        return revision;
      }
    }
    if (type == Integer.class || type == Long.class) {
      return number(type, query.number(name, 0, min, max));
    }
    if (!allowed.isEmpty() && !allowed.contains(text)) {
      throw MusterException.invalidParameter(name, "must be one of: " + String.join(", ", allowed));
    }
    return text;
  }

  /** Validates a value that was sent, and returns it in the form that JAX-RS binds correctly. */
  String normalize(Query query, String name) {
    String text = String.valueOf(value(query, name));
    return text.isEmpty() ? EmptyStrings.MARKER : text;
  }
}
