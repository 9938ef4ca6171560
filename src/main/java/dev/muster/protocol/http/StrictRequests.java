package dev.muster.protocol.http;

import dev.muster.store.memory.ClientMemory;
import dev.muster.store.memory.Heap;
import io.netty.bootstrap.ChannelInitializerExtension;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ServerChannel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.quarkus.vertx.http.HttpServerOptionsCustomizer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.impl.VertxHttpRequestDecoder;
import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/**
 * Installs a {@link StrictRequestDecoder} and the memory limits on each HTTP connection, and an
 * {@link AcceptGate} on the listener of every protocol. Quarkus has no hook for malformed requests
 * (it never calls Vert.x' {@code invalidRequestHandler}), so this is a Netty extension, loaded as a
 * service and enabled by a system property that {@code dev.muster.boot.Main} sets.
 *
 * <p>An HTTP/1-only server has its decoder from the start. With HTTP/2 enabled, the decoder is
 * added once the first bytes identify the protocol, and is replaced before they reach it.
 */
public final class StrictRequests extends ChannelInitializerExtension {
  private static final String DECODER = "httpDecoder";
  private static final String H2C_UPGRADE = "h2c";
  static final String ENCODER = "httpEncoder";

  /** Null until the HTTP server is about to start. */
  private static volatile @Nullable HttpServerOptions options;

  /** Called by Netty through {@code META-INF/services}. */
  public StrictRequests() {}

  /** Returns the server's options, or the defaults before it starts. */
  static HttpServerOptions serverOptions() {
    HttpServerOptions known = options;
    return known == null ? new HttpServerOptions() : known;
  }

  /** Adjusts and captures the server's options. */
  @Singleton
  public static class OptionsCustomizer implements HttpServerOptionsCustomizer {
    @Override
    public void customizeHttpServer(HttpServerOptions server) {
      customize(server);
    }

    @Override
    public void customizeHttpsServer(HttpServerOptions server) {
      customize(server);
    }

    private static void customize(HttpServerOptions server) {
      // There are no WebSockets, and their compression adds a handler that inspects every request.
      options =
          server
              .setPerFrameWebSocketCompressionSupported(false)
              .setPerMessageWebSocketCompressionSupported(false);
    }
  }

  @Override
  public void postInitializeServerListenerChannel(ServerChannel listener) {
    listener.pipeline().addFirst(new AcceptGate());
  }

  @Override
  public void postInitializeServerChildChannel(Channel connection) {
    // Runs after Vert.x' initializer, so this handler is added after Vert.x' handlers.
    connection
        .pipeline()
        .addLast(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel channel) {
                usePooledBuffers(channel);
                channel.pipeline().addLast(new DecoderInstaller());
              }
            });
  }

  /**
   * Vert.x gives every TLS connection new heap buffers, as the JDK's engine prefers. BoringSSL
   * would copy each of them to direct memory.
   */
  private static void usePooledBuffers(Channel connection) {
    SslHandler tls = connection.pipeline().get(SslHandler.class);
    if (tls != null && tls.engine() instanceof ReferenceCountedOpenSslEngine) {
      connection.config().setAllocator(PooledByteBufAllocator.DEFAULT);
    }
  }

  /**
   * Declines an upgrade from HTTP/1 to HTTP/2, before Vert.x acts on it. gRPC clients start with
   * HTTP/2 instead, but Vert.x has only one option for both ways.
   */
  private static final class UpgradeRemover extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (message instanceof HttpRequest request) {
        request.headers().remove(HttpHeaderNames.UPGRADE);
      }
      context.fireChannelRead(message);
    }
  }

  /** Replaces the decoder immediately or, if there is none yet, on the first read. */
  private static final class DecoderInstaller extends ChannelInboundHandlerAdapter {
    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      if (replaceDecoder(context.pipeline())) {
        context.pipeline().remove(this);
        return;
      }
      // Vert.x adds the decoder after the TLS handshake, and the client may never send anything.
      SslHandler tls = context.pipeline().get(SslHandler.class);
      if (tls != null) {
        var _ =
            tls.handshakeFuture()
                .addListener(
                    done -> context.executor().execute(() -> replaceDecoder(context.pipeline())));
      }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
      ChannelPipeline pipeline = context.pipeline();
      replaceDecoder(pipeline);
      if (pipeline.get(H2C_UPGRADE) != null) {
        pipeline.addBefore(H2C_UPGRADE, null, new UpgradeRemover());
      }
      pipeline.remove(this);
      context.fireChannelRead(bytes);
    }

    private static boolean replaceDecoder(ChannelPipeline pipeline) {
      HttpServerOptions limits = options;
      ChannelHandler decoder = pipeline.get(DECODER);
      if (limits == null
          || !(decoder instanceof VertxHttpRequestDecoder)
          || decoder instanceof StrictRequestDecoder) {
        return false;
      }
      var requests =
          new RequestAdmission(
              ConnectionAdmission.INSTANCE.of(pipeline.channel()),
              Heap.CLIENTS.account(ClientMemory.Use.REQUESTS));
      pipeline.addAfter(ENCODER, null, requests).addAfter(ENCODER, null, new ResponseBudget());
      pipeline.replace(DECODER, DECODER, new StrictRequestDecoder(limits, requests));
      return true;
    }
  }
}
