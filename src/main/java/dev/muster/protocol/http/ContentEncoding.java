package dev.muster.protocol.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Negotiates response compression (RFC 9110, 8.4 and 12.5.3). */
public final class ContentEncoding {
  static final String GZIP = "gzip";

  /** Smaller bodies gain nothing: they fit in the same packet as the headers. */
  static final int BYTES_MIN = 1 << 10;

  private static final Set<String> COMPRESSIBLE_TYPES =
      Set.of(
          "application/json",
          "application/yaml",
          "application/x-yaml",
          "application/toml",
          "application/xml",
          "application/hocon",
          "application/x-java-properties",
          "application/javascript",
          "image/svg+xml");

  private ContentEncoding() {}

  /** Returns false for small bodies, and for binary types, which are usually compressed already. */
  static boolean isCompressible(@Nullable String contentType, int bytes) {
    if (contentType == null || bytes < BYTES_MIN) {
      return false;
    }
    String type = MediaTypes.withoutParameters(contentType);
    return type.startsWith("text/")
        || COMPRESSIBLE_TYPES.contains(type)
        || type.endsWith("+json")
        || type.endsWith("+xml")
        || type.endsWith("+yaml");
  }

  /** Returns whether the client accepts gzip and does not prefer uncompressed responses. */
  public static boolean acceptsGzip(HttpServerRequest request) {
    List<String> headers = request.headers().getAll(HttpHeaderNames.ACCEPT_ENCODING);
    return !headers.isEmpty()
        && acceptsGzip(headers.size() == 1 ? headers.getFirst() : String.join(",", headers));
  }

  static boolean acceptsGzip(String header) {
    if (header.equals(GZIP)) {
      return true;
    }
    double gzip = -1;
    double identity = -1;
    double wildcard = -1;
    for (String element : header.toLowerCase(Locale.ROOT).split(",", -1)) {
      String[] parts = element.split(";", -1);
      double weight = weight(parts);
      switch (parts[0].trim()) {
        case GZIP, "x-gzip" -> gzip = weight;
        case "identity" -> identity = weight;
        case "*" -> wildcard = weight;
        default -> {
          // Unsupported coding.
        }
      }
    }
    double gzipWeight = gzip < 0 ? wildcard : gzip;
    return gzipWeight > 0 && gzipWeight >= identity;
  }

  /** Returns the weight of {@code gzip;q=0.5}: 1 if it has none, 0 if it is malformed. */
  private static double weight(String[] parts) {
    for (int i = 1; i < parts.length; i++) {
      String parameter = parts[i].trim();
      if (parameter.startsWith("q=")) {
        String value = parameter.substring(2).trim();
        return value.matches("0(\\.\\d{0,3})?|1(\\.0{0,3})?") ? Double.parseDouble(value) : 0;
      }
    }
    return 1;
  }
}
