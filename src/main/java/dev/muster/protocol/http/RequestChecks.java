package dev.muster.protocol.http;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;

/** Detects errors in the HTTP message itself, whichever API it addresses. */
final class RequestChecks {
  private RequestChecks() {}

  /** Fails if the request could not be decoded or its end is ambiguous. */
  static void checkFraming(HttpServerRequest request) {
    String code = request.getHeader(StrictRequestDecoder.ERROR_CODE_HEADER);
    if (code != null) {
      throw unreadable(code);
    }
  }

  /** Fails if the target is not a path, such as {@code *} or the host and port of a CONNECT. */
  static void checkTarget(HttpServerRequest request) {
    // path() would return "/" for such a target.
    String target = request.uri();
    boolean hasPath = target.startsWith("/") || target.contains("://");
    if (!hasPath || request.method() == HttpMethod.CONNECT) {
      throw new MusterException(
          ErrorCode.INVALID_TARGET, "The request target must be a path that starts with a slash.");
    }
  }

  /** Finds out why the router rejected a request as malformed. */
  static MusterException malformedRequestError(HttpServerRequest request) {
    if (!request.headers().contains(HttpHeaderNames.HOST)) {
      return new MusterException(
              ErrorCode.INVALID_HEADER, "An HTTP/1.1 request must have a Host header.")
          .with("header", "Host");
    }
    try {
      RequestPath.parse(String.valueOf(request.path()));
    } catch (MusterException error) {
      return error;
    }
    return new MusterException(ErrorCode.BAD_REQUEST, "The request is malformed.");
  }

  static MusterException notFound() {
    return new MusterException(
        ErrorCode.NOT_FOUND, "No such resource. See /q/openapi for the available routes.");
  }

  private static MusterException unreadable(String code) {
    HttpServerOptions limits = StrictRequests.serverOptions();
    return switch (code) {
      case "UNAVAILABLE" -> BodyBudget.exhausted();
      case "URI_TOO_LONG" ->
          new MusterException(
                  ErrorCode.URI_TOO_LONG,
                  "The request line is too long. Shorten the path or the query.")
              .with("max", limits.getMaxInitialLineLength());
      case "HEADERS_TOO_LARGE" ->
          new MusterException(
                  ErrorCode.HEADERS_TOO_LARGE, "The request headers are too large in total.")
              .with("max", limits.getMaxHeaderSize());
      case "INVALID_CONTENT_LENGTH" ->
          new MusterException(
              ErrorCode.INVALID_CONTENT_LENGTH,
              "Content-Length must be a non-negative integer and appear only once.");
      case "AMBIGUOUS_LENGTH" ->
          new MusterException(
              ErrorCode.AMBIGUOUS_LENGTH,
              "Send either Content-Length or 'Transfer-Encoding: chunked', and only once."
                  + " HTTP/1.0 does not support chunked encoding.");
      case "INVALID_HEADER" ->
          new MusterException(
                  ErrorCode.INVALID_HEADER, "A request must have exactly one Host header.")
              .with("header", "Host");
      default ->
          new MusterException(
              ErrorCode.MALFORMED_REQUEST,
              "The request is not valid HTTP. Send a request line such as 'GET /path HTTP/1.1',"
                  + " headers as 'Name: value', and an empty line.");
    };
  }
}
