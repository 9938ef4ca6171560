package dev.muster.bench;

import io.vertx.core.Vertx;
import io.vertx.core.net.NetSocket;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;

/** The targets of HTTP checks, with a loopback port for each service. Thread-safe. */
final class CheckTargets {
  enum Behavior {
    PASS,
    FAIL,
    HANG
  }

  private final int[] ports;
  private final AtomicReferenceArray<Behavior> behaviors;
  private final LongAdder probes = new LongAdder();

  CheckTargets(Vertx vertx, int services) {
    ports = new int[services];
    behaviors = new AtomicReferenceArray<>(services);
    for (int i = 0; i < services; i++) {
      int service = i;
      behaviors.set(service, Behavior.PASS);
      ports[service] =
          vertx
              .createNetServer()
              .connectHandler(socket -> serve(socket, service))
              .listen(0, "127.0.0.1")
              .toCompletionStage()
              .toCompletableFuture()
              .join()
              .actualPort();
    }
  }

  private void serve(NetSocket socket, int service) {
    socket.exceptionHandler(reset -> socket.close());
    socket.handler(request -> {
      probes.increment();
      Behavior behavior = behaviors.get(service);
      if (behavior != Behavior.HANG) {
        String status = behavior == Behavior.PASS ? "200 OK" : "503 Unavailable";
        socket.write("HTTP/1.1 " + status + "\r\nContent-Length: 0\r\n\r\n");
        socket.close();
      }
    });
  }

  int port(int service) {
    return ports[service];
  }

  void set(int service, Behavior behavior) {
    behaviors.set(service, behavior);
  }

  long probes() {
    return probes.sum();
  }
}
