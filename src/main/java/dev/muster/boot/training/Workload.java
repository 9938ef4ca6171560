package dev.muster.boot.training;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.concurrent.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends the most common requests of each HTTP protocol to a node. */
final class Workload {
  private static final String NAMESPACE = "/api/v1/namespaces/default";
  private static final int CLIENTS = 4;
  private static final int TIMEOUT_MILLIS = 30_000;

  /** Older JVMs cache only classes, so they need no repetition to find the hot methods. */
  static final boolean FINDS_HOT_METHODS = Runtime.version().feature() >= 25;

  private static final int ROUNDS = FINDS_HOT_METHODS ? 80 : CLIENTS;

  /** A method, a path and optionally a content type and a body. {@code #} is the round's number. */
  private static final String ROUND =
      """
      PUT ~/configs/shop/application.yaml application/yaml retries: #
      PUT ~/configs/keys/# text/plain first
      PUT ~/configs/keys/# text/plain second
      PUT ~/configs/shared text/plain #
      GET ~/configs/keys/#
      GET ~/configs/shop/application.yaml?consistency=linearizable
      PUT ~/services/payment/instances/r# application/json \
      {"address":"10.0.0.7","port":8443,"ttlSeconds":600}
      GET ~/services/payment/instances?health=passing
      PUT /v1/kv/keys/# text/plain third
      PUT /v1/kv/keys/# text/plain fourth
      GET /v1/kv/keys/#
      GET /v1/kv/keys/#?index=1
      GET /v1/kv/keys/#?stale
      PUT /v1/catalog/register application/json \
      {"Node":"n#","Address":"10.0.0.7","Service":{"ID":"c#","Service":"s#","Port":8443}}
      PUT /v1/catalog/register application/json \
      {"Node":"n#","Address":"10.0.0.7","Service":{"ID":"d#","Service":"s#","Port":8444}}
      GET /v1/health/service/s#?passing
      GET /spring/shop/default
      GET /eureka/apps/S#
      GET /nacos/v1/ns/instance/list?serviceName=s#
      GET /apollo/configs/shop/default/application.yaml
      """
          .replace("~", NAMESPACE);

  private final URI server;
  private final String token;
  private final AtomicInteger round = new AtomicInteger();

  Workload(URI server, String token) {
    this.server = server;
    this.token = token;
  }

  /** Runs concurrent clients, so that the node batches. Fails if it rejects a request. */
  void run() throws IOException, InterruptedException {
    send("PUT " + NAMESPACE);
    Callable<Integer> task = this::sendRound;
    ExecutorService clients = Threads.fixedPool("muster-training", CLIENTS);
    try {
      for (Future<Integer> sent : clients.invokeAll(Collections.nCopies(ROUNDS, task))) {
        sent.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("The training workload failed", e.getCause());
    } finally {
      clients.shutdown();
    }
    send("GET /q/metrics");
  }

  private int sendRound() throws IOException {
    int number = round.incrementAndGet();
    for (String request : ROUND.replace("#", Integer.toString(number)).lines().toList()) {
      send(request);
    }
    return number;
  }

  /** Sends a request in the form of {@link #ROUND}, and fails unless it succeeds. */
  void send(String request) throws IOException {
    List<String> parts = List.of(request.split(" ", 4));
    var connection =
        (HttpURLConnection) server.resolve(parts.get(1)).toURL().openConnection(Proxy.NO_PROXY);
    connection.setRequestMethod(parts.get(0));
    connection.setRequestProperty("Accept", "*/*");
    connection.setRequestProperty("Accept-Encoding", "gzip");
    connection.setRequestProperty("Authorization", "Bearer " + token);
    connection.setRequestProperty("Muster-Client", "training");
    connection.setRequestProperty("Prefer", "wait=1, return=minimal");
    connection.setReadTimeout(TIMEOUT_MILLIS);
    if (parts.size() > 2) {
      connection.setRequestProperty("Content-Type", parts.get(2));
      connection.setDoOutput(true);
      try (OutputStream body = connection.getOutputStream()) {
        body.write(parts.get(3).getBytes(UTF_8));
      }
    }
    try (InputStream response = connection.getInputStream()) {
      response.transferTo(OutputStream.nullOutputStream());
    }
  }
}
