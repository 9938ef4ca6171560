package dev.muster.protocol.http;

import dev.muster.error.ErrorCode;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.AsciiString;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.impl.VertxHttpRequestDecoder;
import io.vertx.core.http.impl.headers.HeadersMultiMap;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Decodes HTTP/1 requests. Vert.x would reject a malformed one with a bare status before any
 * handler runs. This decoder substitutes a placeholder request, which {@link RequestGate} rejects
 * with problem details in pipeline order. Later input on the connection is discarded.
 *
 * <p>To prevent request smuggling, it also rejects what a proxy could interpret differently from
 * Netty: both length headers, a transfer coding other than chunked, or two Host headers (RFC 9112,
 * 3.2).
 */
final class StrictRequestDecoder extends VertxHttpRequestDecoder {
  /**
   * The header that carries a placeholder request's {@link ErrorCode}. Its name is random per
   * process, so clients cannot forge it.
   */
  static final String ERROR_CODE_HEADER = "Muster-Unreadable-" + UUID.randomUUID();

  /** The headers that a fleet sends with most requests. Those requests share the names. */
  private static final AsciiString[] COMMON_NAMES =
      Stream.of(
              "Authorization",
              "User-Agent",
              "Accept-Encoding",
              "If-None-Match",
              "Prefer",
              ClusterHeaders.CLUSTER,
              ClientHeaders.NAME,
              ClientHeaders.LABELS,
              Headers.MIN_REVISION,
              "Muster-Lease-Session",
              "Muster-Requests",
              "Muster-Sources",
              "Muster-Applied",
              "X-Consul-Token")
          .map(AsciiString::cached)
          .toArray(AsciiString[]::new);

  private final RequestAdmission admission;

  /** The bytes consumed since the last complete header section or chunk. */
  private long partialBytes;

  StrictRequestDecoder(HttpServerOptions options, RequestAdmission admission) {
    super(options);
    this.admission = admission;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
      throws Exception {
    if (HttpResultWriter.isClosing(context.channel())) {
      in.skipBytes(in.readableBytes());
      return;
    }
    int before = out.size();
    int start = in.readerIndex();
    super.decode(context, in, out);
    partialBytes = out.size() > before ? 0 : partialBytes + in.readerIndex() - start;
    if (partialBytes > 0 && !admission.admitPartialHead(partialBytes)) {
      in.skipBytes(in.readableBytes());
      var _ = context.close();
      return;
    }
    int last = out.size() - 1;
    if (last >= before
        && out.get(last) instanceof HttpRequest request
        && request.decoderResult().isFailure()) {
      out.set(last, placeholder(request, errorCode(request)));
      out.add(LastHttpContent.EMPTY_LAST_CONTENT);
    }
  }

  @Override
  protected AsciiString splitHeaderName(byte[] line, int start, int length) {
    for (AsciiString name : COMMON_NAMES) {
      if (name.length() == length
          && Arrays.equals(name.array(), 0, length, line, start, start + length)) {
        return name;
      }
    }
    return super.splitHeaderName(line, start, length);
  }

  /** Validates the headers. Netty calls this just before it chooses how to read the body. */
  @Override
  protected boolean isContentAlwaysEmpty(HttpMessage message) {
    HttpHeaders headers = message.headers();
    if (headers.contains(HttpHeaderNames.TRANSFER_ENCODING)) {
      List<String> codings = headers.getAll(HttpHeaderNames.TRANSFER_ENCODING);
      boolean plainChunks =
          codings.size() == 1
              && codings.get(0).equalsIgnoreCase(HttpHeaderValues.CHUNKED.toString())
              && message.protocolVersion().equals(HttpVersion.HTTP_1_1)
              && !headers.contains(HttpHeaderNames.CONTENT_LENGTH);
      if (!plainChunks) {
        throw new RejectedException(ErrorCode.AMBIGUOUS_LENGTH);
      }
    }
    if (headers.getAll(HttpHeaderNames.HOST).size() > 1) {
      throw new RejectedException(ErrorCode.INVALID_HEADER);
    }
    return super.isContentAlwaysEmpty(message);
  }

  /** Returns a request that {@link RequestGate} rejects with the code. */
  static HttpRequest placeholder(HttpRequest request, ErrorCode code) {
    HttpMethod method = request.method().equals(HttpMethod.HEAD) ? HttpMethod.HEAD : HttpMethod.GET;
    HeadersMultiMap headers = HeadersMultiMap.httpHeaders();
    headers.set(HttpHeaderNames.HOST, "unknown");
    headers.set(ERROR_CODE_HEADER, code.name());
    return new DefaultHttpRequest(HttpVersion.HTTP_1_1, method, "/", headers);
  }

  private static ErrorCode errorCode(HttpRequest request) {
    Throwable cause = request.decoderResult().cause();
    if (cause instanceof TooLongHttpLineException) {
      return ErrorCode.URI_TOO_LONG;
    }
    if (cause instanceof TooLongHttpHeaderException) {
      return ErrorCode.HEADERS_TOO_LARGE;
    }
    if (cause instanceof RejectedException rejected) {
      return rejected.code;
    }
    List<String> lengths = request.headers().getAll(HttpHeaderNames.CONTENT_LENGTH);
    return lengths.size() > 1
            || lengths.stream().anyMatch(length -> Numbers.parseNonNegative(length) < 0)
        ? ErrorCode.INVALID_CONTENT_LENGTH
        : ErrorCode.MALFORMED_REQUEST;
  }

  private static final class RejectedException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    RejectedException(ErrorCode code) {
      this.code = code;
    }
  }
}
