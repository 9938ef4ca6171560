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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** A resource method's path, parameters, headers and body, for validation and OpenAPI. */
public final class Endpoint {
  private final Method method;
  private final String httpMethod;
  private final String template;

  /** The template up to its first variable. It rules out most paths faster than the pattern. */
  private final String prefix;

  private final Pattern path;
  private final Map<String, QueryParameter> query = new HashMap<>();
  private final Set<ApiHeader> headers = EnumSet.noneOf(ApiHeader.class);
  private @Nullable Body body;

  /** A JSON request body: a record parameter that is not a parameter bean. */
  public record Body(Class<?> type, boolean required, int maxBytes) {}

  private Endpoint(Method method, String httpMethod) {
    this.method = method;
    this.httpMethod = httpMethod;
    this.template = templateOf(method);
    this.prefix = template.replaceFirst("/\\{.*", "");
    this.path = pathPattern(template);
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

  /** Compiles a template. A multi-segment variable, like {@code {item:.+}}, is its only group. */
  private static Pattern pathPattern(String template) {
    return Pattern.compile(
        template.replaceAll("\\{\\w+}", "[^/]+").replaceAll("\\{\\w+: ?([^}]+)}", "($1)"));
  }

  boolean matches(String rawPath) {
    // A multi-segment variable may be empty.
    return rawPath.startsWith(prefix)
        && (path.matcher(rawPath).matches() || path.matcher(rawPath + "/").matches());
  }

  /** Returns where the multi-segment variable starts in the path, or -1 if there is none. */
  int multiSegmentStart(String rawPath) {
    Matcher matcher = path.matcher(rawPath);
    return matcher.groupCount() > 0 && matcher.matches() ? matcher.start(1) : -1;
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
