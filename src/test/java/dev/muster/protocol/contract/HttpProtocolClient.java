package dev.muster.protocol.contract;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.service.watch.WaitingCalls;
import io.quarkus.arc.Arc;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A client of an API with bearer tokens and long polls by entity tag. */
abstract class HttpProtocolClient implements ProtocolClient {
  final Login login;

  HttpProtocolClient(Login login) {
    this.login = login;
  }

  String root() {
    return Http.API;
  }

  abstract String itemPath(String item);

  @Override
  public String read(String item) {
    return get(itemPath(item)).body();
  }

  @Override
  public void write(String item, String content) {
    checked(Http.sendAsync("PUT", root() + itemPath(item), content, headers()).join());
  }

  @Override
  public CompletableFuture<Boolean> watch(String item) {
    String etag = get(itemPath(item)).headers().firstValue("ETag").orElseThrow();
    return poll(itemPath(item), "If-None-Match", etag, "Prefer", "wait=50");
  }

  CompletableFuture<Boolean> poll(String path, String... extraHeaders) {
    WaitingCalls waiting = Arc.container().instance(WaitingCalls.class).get();
    Await.until("earlier polls have ended", () -> waiting.count() == 0);
    var poll = Http.getAsync(root() + path, headers(extraHeaders));
    Await.until("the poll waits", () -> waiting.count() == 1);
    return poll.thenApply(
        response -> !isUnauthenticated(response) && checked(response).statusCode() == 200);
  }

  boolean isUnauthenticated(HttpResponse<String> response) {
    return response.statusCode() == 401;
  }

  HttpResponse<String> get(String path) {
    return checked(Http.getAsync(root() + path, headers()).join());
  }

  private String[] headers(String... extra) {
    List<String> all = new ArrayList<>(List.of(extra));
    Collections.addAll(all, "Muster-Client", login.clientId());
    if (login.token() != null) {
      Collections.addAll(all, "Authorization", "Bearer " + login.token());
    }
    return all.toArray(String[]::new);
  }

  private static HttpResponse<String> checked(HttpResponse<String> response) {
    return switch (response.statusCode()) {
      case 200, 201 -> response;
      case 401, 403 -> throw new RejectedException(Reason.DENIED, response.body());
      case 409 -> throw new RejectedException(Reason.CONFLICT, response.body());
      case 429 -> throw new RejectedException(Reason.THROTTLED, response.body());
      default -> throw new AssertionError(response + " " + response.body());
    };
  }
}
