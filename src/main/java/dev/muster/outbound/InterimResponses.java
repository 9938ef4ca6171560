package dev.muster.outbound;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.impl.ConnectionBase;

/**
 * Makes an HTTP/1 client skip every 1xx response, by presenting it as 100 Continue.
 *
 * <p>Vert.x skips only 100 and 103. It takes 102 for the final response and reuses the connection,
 * so the next request, which may have another credential, would get this request's real response.
 */
public final class InterimResponses extends ChannelInboundHandlerAdapter {
  private static final String CODEC = "codec";

  private InterimResponses() {}

  public static HttpClient skippingClient(Vertx vertx, HttpClientOptions options) {
    return vertx
        .httpClientBuilder()
        .with(options)
        .with(options.getPoolOptions())
        .withConnectHandler(connection ->
            ((ConnectionBase) connection)
                .channel()
                .pipeline()
                .addAfter(CODEC, null, new InterimResponses()))
        .build();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof HttpResponse response
        && response.status().codeClass() == HttpStatusClass.INFORMATIONAL) {
      response.setStatus(HttpResponseStatus.CONTINUE);
    }
    context.fireChannelRead(message);
  }
}
