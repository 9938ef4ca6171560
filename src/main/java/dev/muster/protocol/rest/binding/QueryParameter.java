package dev.muster.protocol.rest.binding;

import dev.muster.error.MusterException;
import dev.muster.protocol.http.Query;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedElement;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/**
 * A declared query parameter. JAX-RS would read {@code force=yes} as false and return 404 for a
 * malformed number, so values are validated before they are bound.
 *
 * @param allowed the permitted strings, or empty for any
 */
record QueryParameter(Class<?> type, long min, long max, List<String> allowed) {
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
        schema == null ? List.of() : List.of(schema.enumeration()));
  }

  /** Validates the value and returns it in the form that JAX-RS binds correctly. */
  String normalize(Query query, String name) {
    if (type == Boolean.class) {
      return Boolean.toString(query.flag(name));
    }
    if (type == Integer.class || type == Long.class) {
      return Long.toString(query.number(name, 0, min, max));
    }
    String value = query.text(name, "");
    if (!allowed.isEmpty() && !allowed.contains(value)) {
      throw MusterException.invalidParameter(name, "must be one of: " + String.join(", ", allowed));
    }
    return value.isEmpty() ? EmptyStrings.MARKER : value;
  }
}
