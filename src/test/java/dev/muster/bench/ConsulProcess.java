package dev.muster.bench;

import dev.muster.bench.FleetConnection.Response;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Uses Consul's API: a catalog entry, a session as its lease, and a blocking query each for one
 * file and the service. It reads the other file once, and reports nothing.
 */
final class ConsulProcess extends LeaseHolder {
  private final Map<String, FleetConnection> queries = new HashMap<>();
  private final String watchedFile;
  private final String otherFile;
  private String session = "";

  ConsulProcess(Fleet fleet, int number, String token, boolean watchesOwnFile) {
    super(fleet, number, token, 10_000);
    String own = application + "/" + FleetServer.FILE;
    watchedFile = watchesOwnFile ? own : FleetServer.FILE;
    otherFile = watchesOwnFile ? FleetServer.FILE : own;
  }

  @Override
  CompletableFuture<Response> deregister(FleetConnection connection) {
    return connection.send(
        "PUT /v1/catalog/deregister", headers(), "{\"Node\":\"" + name + "\"}", 30_000);
  }

  @Override
  void register(Runnable then) {

    String lease = "{\"Node\":\"" + name + "\",\"TTL\":\"15s\",\"Checks\":[],\"NodeChecks\":[]}";
    Consumer<Response> onSession =
        created -> {
          session = created.text().split("\"", -1)[3];
          onRenewed();
          then.run();
        };
    call(
        "PUT /v1/catalog/register",
        catalogEntry(this),
        0,
        done -> call("PUT /v1/session/create", lease, 0, onSession));
  }

  @Override
  void renew(Consumer<Response> then) {
    call("PUT /v1/session/renew/" + session, "", 0, then);
  }

  @Override
  void load(Runnable then) {
    Runnable service = () -> watch("GET /v1/health/service/" + watchedService, 0, 0, then);
    call(
        "GET /v1/kv/" + otherFile,
        "",
        0,
        read -> watch("GET /v1/kv/" + watchedFile, 0, 0, service));
  }

  /** After a failure, reads without blocking, as Consul's own watches do. */
  private void watch(String target, long index, int failures, Runnable then) {
    queries.remove(target);
    FleetConnection connection =
        send(
            target + "?wait=55s&index=" + index,
            headers(),
            "",
            90_000,
            response -> {
              if (target.endsWith(FleetServer.FILE)) {
                onContent(startOfValue(response));
 } else if (index > 0 && index != response.number("X-Consul-Index") && fleet.instanceChange != null) {
 fleet.onInstancesChanged();
 }
              watch(target, response.number("X-Consul-Index"), 0, () -> {});
              then.run();
            },
            () -> retry(failures, 10_000, () -> watch(target, 0, failures + 1, then)));
    if (index > 0) {
      queries.put(target, connection);
    }
  }

  private void call(String target, String body, int failures, Consumer<Response> then) {
    send(
        target,
        headers(),
        body,
        30_000,
        then,
        () -> retry(failures, 5_000, () -> call(target, body, failures + 1, then)));
  }

  static String catalogEntry(SimulatedProcess process) {
    return "{\"Node\":\"%s\",\"Address\":\"%s\",\"Service\":{\"ID\":\"%1$s\",\"Service\":\"%s\",\"Port\":8080}}"
        .formatted(process.name, process.address, process.application);
  }

  static String startOfValue(Response response) {
    int start = response.text().indexOf("\"Value\":\"") + 9;
    return new String(
        Base64.getDecoder().decode(response.text().substring(start, start + 32)),
        StandardCharsets.UTF_8);
  }

  private String headers() {
    return "Accept-Encoding: gzip\r\nX-Consul-Token: " + token + "\r\n";
  }

  @Override
  boolean isSettled() {
    return queries.size() == 2 && queries.values().stream().allMatch(FleetConnection::isWaiting);
  }
}
