package dev.muster.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.sun.net.httpserver.HttpServer;
import dev.muster.client.EffectiveConfig;
import dev.muster.client.EffectiveQuery;
import dev.muster.client.Instance;
import dev.muster.client.Muster;
import dev.muster.client.ServiceWatch;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** An application with the plain Java client, which serves its values and the catalog's ports. */
public final class Till {
  private Till() {}

  /** Takes its port, the server's URL, the CA's file and the token's file. */
  public static void main(String[] arguments) throws IOException {
    int port = Integer.parseInt(arguments[0]);
    Muster muster =
        Muster.builder()
            .server(URI.create(arguments[1]))
            .caCertificates(Path.of(arguments[2]))
            .tokenFile(Path.of(arguments[3]))
            .namespace("shop")
            .cacheDirectory(Path.of("cache"))
            .build();
    var config = new AtomicReference<EffectiveConfig>();
    muster.watchEffective(EffectiveQuery.ofApp("till"), config::set).ready().join();
    ServiceWatch catalog = muster.watch("catalog");
    serve(
        port,
        () ->
            requireNonNull(requireNonNull(config.get()).properties().get("shop.currency")).value()
                + " "
                + catalog.instances().instances().stream().map(Instance::port).toList());
    muster.register("till", Instance.of("till-1", "127.0.0.1", port));
  }

  /** Responds to every request with the current text. */
  static HttpServer serve(int port, Supplier<String> text) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.createContext(
        "/",
        exchange -> {
          byte[] body = text.get().getBytes(UTF_8);
          exchange.getResponseHeaders().set("Content-Type", "text/plain");
          exchange.sendResponseHeaders(200, body.length);
          try (OutputStream out = exchange.getResponseBody()) {
            out.write(body);
          }
        });
    server.start();
    return server;
  }
}
