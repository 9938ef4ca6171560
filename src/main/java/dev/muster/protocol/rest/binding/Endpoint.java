package dev.muster.protocol.rest.binding;

import dev.muster.service.RequestLimits;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.HttpMethod;
import jakarta.ws.rs.Path;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** A resource method's path, parameters, headers and body, for validation and OpenAPI. */
public final class Endpoint {
  private final Method method;
  private final String httpMethod;
  private final String template;

  /** The text of the template before, between and after its variables. */
  private final String[] literals;

  /** Whether the last variable may have several segments, like {@code {item:.+}}. */
  private final boolean isMultiSegment;

  /** Whether the last variable may be empty, like {@code {path:.*}}. */
  private final boolean mayBeEmpty;

  private final Map<String, QueryParameter> query = new HashMap<>();
  private final Set<ApiHeader> headers = EnumSet.noneOf(ApiHeader.class);
  private @Nullable Body body;

  /** A JSON request body: a record parameter that is not a parameter bean. */
  public record Body(Class<?> type, boolean required, int maxBytes) {}

  private Endpoint(Method method, String httpMethod) {
    this.method = method;
    this.httpMethod = httpMethod;
    this.template = templateOf(method);
    this.literals = template.split("\\{[^}]*}", -1);
    this.mayBeEmpty = template.endsWith(".*}");
    this.isMultiSegment = mayBeEmpty || template.contains(".+}");
    addHeaders(method);
    for (Parameter parameter : method.getParameters()) {
      if (parameter.getType().isRecord() && !parameter.isAnnotationPresent(BeanParam.class)) {
        MaxBytes limit = parameter.getAnnotation(MaxBytes.class);
        body =
            new Body(
                parameter.getType(),
                !parameter.getAnnotatedType().isAnnotationPresent(Nullable.class),
                limit == null ? RequestLimits.JSON_BODY_BYTES_MAX : limit.value());
      } else {
        addParameter(parameter, parameter.getName(), parameter.getType());
      }
    }
  }

  public static List<Endpoint> of(Class<?> resource) {
    List<Endpoint> endpoints = new ArrayList<>();
    for (Method method : resource.getDeclaredMethods()) {
      for (Annotation annotation : method.getAnnotations()) {
        HttpMethod http = annotation.annotationType().getAnnotation(HttpMethod.class);
        if (http != null) {
          endpoints.add(new Endpoint(method, http.value()));
        }
      }
    }
    return endpoints;
  }

  private void addParameter(AnnotatedElement declaration, String name, Class<?> type) {
    RestQuery named = declaration.getAnnotation(RestQuery.class);
    if (named != null) {
      query.put(
          named.value().isEmpty() ? name : named.value(), QueryParameter.of(declaration, type));
    } else if (declaration.isAnnotationPresent(BeanParam.class)) {
      addHeaders(type);
      for (Field field : type.getDeclaredFields()) {
        addParameter(field, field.getName(), field.getType());
      }
    }
  }

  private void addHeaders(AnnotatedElement declaration) {
    Accepts accepts = declaration.getAnnotation(Accepts.class);
    if (accepts != null) {
      Collections.addAll(headers, accepts.value());
    }
  }

  /** Returns whether the template matches a path. */
  public boolean matches(String rawPath) {
    return lastVariableStart(rawPath) >= 0 || (mayBeEmpty && lastVariableStart(rawPath + "/") >= 0);
  }

  /** Returns where the multi-segment variable starts in the path, or -1 if there is none. */
  int multiSegmentStart(String rawPath) {
    return isMultiSegment ? lastVariableStart(rawPath) : -1;
  }

  /** Returns where the last variable starts, 0 without variables, or -1 if the path differs. */
  private int lastVariableStart(String path) {
    if (!path.startsWith(literals[0])) {
      return -1;
    }
    int start = 0;
    int end = literals[0].length();
    for (int i = 1; i < literals.length; i++) {
      boolean isLast = i == literals.length - 1;
      start = end;
      end =
          isLast && isMultiSegment ? path.length() - literals[i].length() : segmentEnd(path, start);
      int lengthMin = isLast && mayBeEmpty ? 0 : 1;
      if (end - start < lengthMin || !path.startsWith(literals[i], end)) {
        return -1;
      }
      end += literals[i].length();
    }
    return end == path.length() ? start : -1;
  }

  private static int segmentEnd(String path, int start) {
    int slash = path.indexOf('/', start);
    return slash < 0 ? path.length() : slash;
  }

  public String template() {
    return template;
  }

  private static String templateOf(Method method) {
    Path methodPath = method.getAnnotation(Path.class);
    return (method.getDeclaringClass().getAnnotation(Path.class).value()
            + (methodPath == null ? "" : "/" + methodPath.value()))
        .replace("//", "/");
  }

  public Method method() {
    return method;
  }

  public String httpMethod() {
    return httpMethod;
  }

  public Set<ApiHeader> headers() {
    return headers;
  }

  public @Nullable Body body() {
    return body;
  }

  Map<String, QueryParameter> query() {
    return query;
  }
}
