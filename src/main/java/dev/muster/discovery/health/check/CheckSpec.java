package dev.muster.discovery.health.check;

import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.health.check.CheckCredentials.Encrypted;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The definition of an active health check. Constructors validate it. */
public sealed interface CheckSpec {
  CheckSettings settings();

  /** Returns the type's name in JSON, such as {@code http}. */
  String type();

  /** Returns the TLS settings, or null for plain text. */
  @Nullable CheckTlsSettings tls();

  default String id() {
    return settings().id();
  }

  /**
   * An HTTP check.
   *
   * @param path starts with a slash and may include a query
   * @param headers by lower-case name; {@code host} replaces the address in the request
   * @param bodyContains text that the start of the response body must contain, or null
   * @param tls null for http
   * @param body the request body, or null for none
   * @param followRedirects whether to follow redirects that keep the scheme, host and port
   * @param encrypted if set, the query, the header values and the body are only placeholders
   */
  record Http(
      CheckSettings settings,
      String path,
      String method,
      SortedMap<String, String> headers,
      StatusRanges expectedStatus,
      @Nullable String bodyContains,
      @Nullable CheckTlsSettings tls,
      @Nullable String body,
      boolean followRedirects,
      @Nullable Encrypted encrypted)
      implements CheckSpec {
    public static final Set<String> METHODS =
        Set.of("GET", "HEAD", "OPTIONS", "POST", "PUT", "PATCH", "DELETE");

    private static final Pattern PATH = Pattern.compile("/[!-\"$-~]*");
    // Non-ASCII header values are ambiguous, because Latin-1 and UTF-8 encode them differently.
    private static final Pattern HEADER_VALUE = Pattern.compile("[ -~]*");
    private static final Pattern HEADER_NAME = Pattern.compile("[a-z0-9!$%&'*+.^_`|~-]+");
    // Only the prober sets connection and framing headers, to prevent request smuggling.
    public static final Set<String> RESERVED_HEADERS =
        Set.of(
            "connection",
            "content-length",
            "expect",
            "keep-alive",
            "te",
            "trailer",
            "transfer-encoding",
            "upgrade",
            "http2-settings");

    public Http {
      CheckFields.checkUtf8Length("path", path, 1, CheckLimits.PATH_BYTES_MAX);
      if (!PATH.matcher(path).matches()) {
        throw new InvalidInstanceException(
            "path", "must start with a slash and be ASCII without spaces or a fragment");
      }
      if (!METHODS.contains(method)) {
        throw new InvalidInstanceException(
            "method", "must be one of " + String.join(", ", METHODS.stream().sorted().toList()));
      }
      headers = checkHeaders(headers);
      if (body != null) {
        CheckFields.checkUtf8Length("body", body, 1, CheckLimits.REQUEST_BODY_BYTES_MAX);
      }
      if (bodyContains != null) {
        CheckFields.checkUtf8Length(
            "bodyContains", bodyContains, 1, CheckLimits.BODY_CONTAINS_BYTES_MAX);
        if (method.equals("HEAD")) {
          throw new InvalidInstanceException("bodyContains", "cannot be used with HEAD");
        }
      }
    }

    public Http(
        CheckSettings settings,
        String path,
        String method,
        SortedMap<String, String> headers,
        StatusRanges expectedStatus,
        @Nullable String bodyContains,
        @Nullable CheckTlsSettings tls,
        @Nullable String body,
        boolean followRedirects) {
      this(
          settings,
          path,
          method,
          headers,
          expectedStatus,
          bodyContains,
          tls,
          body,
          followRedirects,
          null);
    }

    public Http(
        CheckSettings settings,
        String path,
        String method,
        SortedMap<String, String> headers,
        StatusRanges expectedStatus,
        @Nullable String bodyContains,
        @Nullable CheckTlsSettings tls) {
      this(settings, path, method, headers, expectedStatus, bodyContains, tls, null, false);
    }

    @Override
    public String type() {
      return "http";
    }

    Http withRequest(
        String newPath,
        SortedMap<String, String> newHeaders,
        @Nullable String newBody,
        @Nullable Encrypted ciphertext) {
      return new Http(
          settings,
          newPath,
          method,
          newHeaders,
          expectedStatus,
          bodyContains,
          tls,
          newBody,
          followRedirects,
          ciphertext);
    }

    private static SortedMap<String, String> checkHeaders(Map<String, String> headers) {
      CheckFields.checkRange("headers", headers.size(), 0, CheckLimits.HEADERS_MAX, "headers");
      SortedMap<String, String> checked = new TreeMap<>();
      for (Map.Entry<String, String> header : headers.entrySet()) {
        String name = header.getKey().toLowerCase(Locale.ROOT);
        String field = "headers." + header.getKey();
        if (name.length() > CheckLimits.HEADER_NAME_LENGTH_MAX
            || !HEADER_NAME.matcher(name).matches()) {
          throw new InvalidInstanceException(
              "headers",
              "a header name must be 1 to "
                  + CheckLimits.HEADER_NAME_LENGTH_MAX
                  + " HTTP token characters");
        }
        if (RESERVED_HEADERS.contains(name) || name.startsWith("proxy-")) {
          throw new InvalidInstanceException(field, "cannot be set by a check");
        }
        CheckFields.checkPrintable(field, header.getValue(), 0, CheckLimits.HEADER_VALUE_BYTES_MAX);
        if (!HEADER_VALUE.matcher(header.getValue()).matches()) {
          throw new InvalidInstanceException(field, "has characters that are not ASCII");
        }
        if (checked.put(name, header.getValue()) != null) {
          throw new InvalidInstanceException(field, "appears twice");
        }
      }
      return Collections.unmodifiableSortedMap(checked);
    }
  }

  /** Checks that a TCP connection can be opened. */
  record Tcp(CheckSettings settings) implements CheckSpec {
    @Override
    public String type() {
      return "tcp";
    }

    @Override
    public @Nullable CheckTlsSettings tls() {
      return null;
    }
  }

  /**
   * Calls {@code grpc.health.v1.Health/Check}.
   *
   * @param service the service to query, or empty for the whole server
   */
  record Grpc(CheckSettings settings, String service, @Nullable CheckTlsSettings tls)
      implements CheckSpec {
    public Grpc {
      CheckFields.checkPrintable("service", service, 0, CheckLimits.GRPC_SERVICE_BYTES_MAX);
    }

    @Override
    public String type() {
      return "grpc";
    }
  }

  /**
   * Validates an instance's checks together, and returns an immutable copy.
   *
   * @param ports the names of the instance's ports
   * @throws InvalidInstanceException if there are too many checks, two have the same id, or one
   *     refers to an unknown port
   */
  public static List<CheckSpec> checkAll(List<CheckSpec> checks, Set<String> ports) {
    CheckFields.checkRange("checks", checks.size(), 0, CheckLimits.CHECKS_MAX, "checks");
    Set<String> ids = new HashSet<>();
    for (int i = 0; i < checks.size(); i++) {
      CheckSpec check = checks.get(i);
      if (!ids.add(check.id())) {
        throw new InvalidInstanceException(
            "checks[" + i + "].id", "'" + check.id() + "' appears twice");
      }
      if (check.settings().port() instanceof TargetPort.Named named
          && !ports.contains(named.name())) {
        throw new InvalidInstanceException(
            "checks[" + i + "].port", "the instance has no port named '" + named.name() + "'");
      }
    }
    return List.copyOf(checks);
  }
}
