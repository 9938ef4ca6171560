package dev.muster.protocol.rest.binding;

import jakarta.ws.rs.ext.ParamConverter;
import jakarta.ws.rs.ext.ParamConverterProvider;
import jakarta.ws.rs.ext.Provider;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/** Keeps {@code ?owner=} distinct from an omitted parameter. Quarkus binds both as null. */
@Provider
public class EmptyStrings implements ParamConverterProvider, ParamConverter<String> {
  /** Stands in for an empty value. No UTF-8 input decodes to an unpaired surrogate. */
  static final String MARKER = String.valueOf(Character.MAX_LOW_SURROGATE);

  @Override
  @SuppressWarnings("unchecked") // T is String.
  public <T> @Nullable ParamConverter<T> getConverter(
      Class<T> type, Type genericType, Annotation[] annotations) {
    return type == String.class ? (ParamConverter<T>) this : null;
  }

  @Override
  public String fromString(String value) {
    return MARKER.equals(value) ? "" : value;
  }

  @Override
  public String toString(String value) {
    return value;
  }
}
