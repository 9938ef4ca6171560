package dev.muster.bench;

import dev.muster.bench.FleetConnection.Response;
import java.io.IOException;
import java.util.function.Consumer;

/** A process that registers once and watches the shared file, without heartbeats or retries. */
abstract class WatchingProcess extends SimulatedProcess {
  private static final int TIMEOUT_MILLIS = 90_000;

  private FleetConnection poll;
  private int inFlight;

  private WatchingProcess(Fleet fleet, int number, String token) {
    super(fleet, number, token, TIMEOUT_MILLIS);
  }

  @Override
  final boolean isSettled() {
    return inFlight == 1 && poll != null && poll.isWaiting();
  }

  /** Sends a request. Any failure fails the whole fleet. */
  final FleetConnection call(String target, String headers, String body, Consumer<Response> then) {
    inFlight++;
    return send(
        target,
        headers,
        body,
        TIMEOUT_MILLIS,
        response -> {
          inFlight--;
          then.accept(response);
        },
        () -> fleet.failure = new IOException(target + " has failed"));
  }

  final void poll(String target, String headers, Consumer<Response> then) {
    poll = call(target, headers, "", then);
  }

  final void register(String target, String headers, String body, Runnable then) {
    call(
        target,
        headers,
        body,
        registered -> {
          renewedMillis = nowMillis();
          then.run();
        });
  }

  /**
   * Has a catalog entry and a blocking query, on one connection. It does not accept gzip, which
   * would cost Consul more than all else.
   */
  static final class OfConsul extends WatchingProcess {
    private final String headers = "X-Consul-Token: " + token + "\r\n";

    OfConsul(Fleet fleet, int number, String token) {
      super(fleet, number, token);
    }

    @Override
    void register(Runnable then) {
      register("PUT /v1/catalog/register", headers, ConsulProcess.catalogEntry(this), then);
    }

    @Override
    void load(Runnable then) {
      watch(0, then);
    }

    private void watch(long index, Runnable then) {
      poll(
          "GET /v1/kv/" + FleetServer.FILE + "?wait=55s&index=" + index,
          headers,
          response -> {
            onContent(ConsulProcess.startOfValue(response));
            watch(response.number("X-Consul-Index"), () -> {});
            then.run();
          });
    }
  }

  /**
   * Polls its effective configuration, and reports each revision at once on a second connection.
   */
  static final class OfJavaClient extends WatchingProcess {
    private final String headers =
        JavaClientTransport.USER_AGENT
            + "Authorization: Bearer "
            + token
            + "\r\nMuster-Client: "
            + name
            + "\r\n";
    private final String configuration =
        "GET " + FleetServer.NAMESPACE + "/effective/" + application + "?resolve=false";

    OfJavaClient(Fleet fleet, int number, String token) {
      super(fleet, number, token);
    }

    @Override
    void register(Runnable then) {
      register(
          "PUT " + FleetServer.NAMESPACE + "/services/" + application + "/instances/" + name,
          headers + JavaClientProcess.JSON,
          "{\"address\":\"" + address + "\",\"port\":8080,\"ttlSeconds\":600}",
          then);
    }

    @Override
    void load(Runnable then) {
      call(
          configuration, headers + JavaClientProcess.MINIMAL, "", first -> onResponse(first, then));
    }

    private void onResponse(Response response, Runnable afterReport) {
      poll(
          configuration,
          headers
              + JavaClientProcess.MINIMAL
              + "Prefer: wait=30\r\nIf-None-Match: "
              + response.headers().get("ETag")
              + "\r\nMuster-Min-Revision: "
              + response.number("Muster-Revision")
              + "\r\n",
          next -> onResponse(next, () -> {}));
      if (response.status() == 200) {
        String text = response.text();
        onContent(text);
        String revision =
            JavaClientProcess.layers(text).results().findFirst().orElseThrow().group(2);
        call(
            "PUT "
                + FleetServer.NAMESPACE
                + "/reports/"
                + FleetServer.FILE
                + "?revision="
                + revision,
            headers,
            "",
            stored -> afterReport.run());
      }
    }
  }
}
