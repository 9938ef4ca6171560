package dev.muster.protocol.consul.kv;

import dev.muster.compat.consul.GoJson;
import dev.muster.compat.consul.kv.KvEntry;
import dev.muster.compat.consul.kv.KvOperation;
import dev.muster.compat.consul.kv.KvOperation.KvVerb;
import dev.muster.compat.consul.kv.KvService;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.consul.ConsulAdapter;
import dev.muster.protocol.consul.ConsulJson;
import dev.muster.protocol.consul.ConsulQuery;
import dev.muster.protocol.consul.ConsulRoutes;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.RequestLimits;
import dev.muster.service.Workers;
import dev.muster.service.cluster.ReplicaStatus;
import dev.muster.service.watch.Views;
import dev.muster.store.core.Bytes;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The endpoints under {@code /v1/kv}. */
@Singleton
class KvRoutes implements ConsulRoutes {
  private static final String KEY_ROUTE = "kv/{*key}";

  private final KvService kv;
  private final ReplicaStatus replica;
  private final Views views;

  KvRoutes(KvService kv, ReplicaStatus replica, Views views) {
    this.views = views;
    this.replica = replica;
    this.kv = kv;
  }

  @Override
  public void addTo(Routes routes) {
    routes
        .get(KEY_ROUTE, Action.READ, this::get)
        .put(KEY_ROUTE, Action.CONFIG_PUT, this::put)
        .delete(KEY_ROUTE, Action.CONFIG_DELETE, this::delete);
  }

  /** Identifies the client by its address, so that percentage rollouts can include it. */
  static void identifyForRollouts(Exchange exchange) {
    exchange.markProcess("");
    exchange.identify("consul", exchange.call().caller().address(), Map.of());
  }

  private Uni<HttpResult> get(Exchange exchange) {
    identifyForRollouts(exchange);
    ConsulQuery query = ConsulQuery.of(exchange, replica);
    Call call = exchange.call();
    String namespace = exchange.namespace();
    String prefix = exchange.path("key");
    if (exchange.has("keys")) {
      // Consul accepts this misspelling too.
      String separator = exchange.parameter("separator", exchange.parameter("seperator", ""));
      return query.run(
          options -> kv.keys(call, namespace, prefix, query.index(), options),
          keys ->
              keys.isEmpty() && !prefix.isEmpty()
                  ? HttpResult.of(404)
                  : ConsulJson.ok(
                      keys.stream()
                          .map(key -> truncateKey(key, prefix, separator))
                          .distinct()
                          .toList()));
    }
    if (exchange.has("recurse")) {
      return query.run(
          options -> kv.list(call, namespace, prefix, query.index(), options),
          found -> entries(exchange, "consul-prefix\n" + namespace + '\n' + prefix, found));
    }
    String key = requireKey(exchange);
    boolean raw = exchange.has("raw");
    return query.run(
        options -> kv.get(call, namespace, key, options),
        found ->
            raw && !found.isEmpty()
                ? HttpResult.of(200).withContent("text/plain; charset=utf-8", found.get(0).value())
                : entries(exchange, "consul-key\n" + namespace + '\n' + key, found));
  }

  /** Encodes entries once for all clients that get the same ones. Secrets are never cached. */
  private HttpResult entries(Exchange exchange, String cacheKey, List<KvEntry> entries) {
    if (entries.isEmpty()) {
      return HttpResult.of(404);
    }
    if (exchange.call().hasRevealedSecret()) {
      return ConsulJson.ok(KvJson.entries(entries));
    }
    byte[] json =
        views.encodedValue(cacheKey, entries, () -> GoJson.encode(KvJson.entries(entries)));
    return HttpResult.of(200).withSharedBody(HttpResult.JSON, json);
  }

  /** Cuts a key after the first separator that follows the prefix. */
  private static String truncateKey(String key, String prefix, String separator) {
    int separatorIndex = separator.isEmpty() ? -1 : key.indexOf(separator, prefix.length());
    return separatorIndex < 0 ? key : key.substring(0, separatorIndex + separator.length());
  }

  private Uni<HttpResult> put(Exchange exchange) {
    String key = requireKey(exchange);
    KvVerb verb =
        switch (oneOf(exchange, "cas", "acquire", "release")) {
          case "cas" -> KvVerb.CAS;
          case "acquire" -> KvVerb.LOCK;
          case "release" -> KvVerb.UNLOCK;
          default -> KvVerb.SET;
        };
    long flags = ConsulQuery.parseUnsigned(exchange, "flags");
    long index = ConsulQuery.parseUnsigned(exchange, "cas");
    String session = exchange.parameter("acquire", exchange.parameter("release", ""));
    return exchange
        .body(RequestLimits.BODY_BYTES_MAX)
        .flatMap(value ->
            write(exchange, new KvOperation(verb, key, Bytes.wrap(value), flags, index, session)));
  }

  private Uni<HttpResult> delete(Exchange exchange) {
    String mode = oneOf(exchange, "recurse", "cas");
    if (mode.equals("recurse")) {
      return Workers.resumeOnEventLoop(
              kv.deleteTree(exchange.call(), exchange.namespace(), exchange.path("key")))
          .map(done -> ConsulJson.ok(true));
    }
    KvVerb verb = mode.equals("cas") ? KvVerb.DELETE_CAS : KvVerb.DELETE;
    String key = requireKey(exchange);
    long index = ConsulQuery.parseUnsigned(exchange, "cas");
    return write(exchange, new KvOperation(verb, key, Bytes.EMPTY, 0, index, ""));
  }

  /** Responds with whether the operation's condition held. */
  private Uni<HttpResult> write(Exchange exchange, KvOperation operation) {
    return Workers.resumeOnEventLoop(
            kv.transact(exchange.call(), exchange.namespace(), List.of(operation)))
        .map(done -> ConsulJson.ok(true))
        .onFailure(error -> !KvService.failures(error).isEmpty())
        .recoverWithItem(error -> {
          KvService.Failure failure = KvService.failures(error).get(0);
          return failure.unknownSession()
              ? ConsulAdapter.text(500, failure.reason())
              : ConsulJson.ok(false);
        });
  }

  private static String requireKey(Exchange exchange) {
    String key = exchange.path("key");
    if (key.isEmpty()) {
      throw new MusterException(ErrorCode.INVALID_NAME, "Missing key name");
    }
    return key;
  }

  /** Returns which of the mutually exclusive parameters is present, or an empty string. */
  private static String oneOf(Exchange exchange, String... names) {
    List<String> present = new ArrayList<>(List.of(names));
    present.retainAll(exchange.parameterNames());
    if (present.size() > 1) {
      throw new MusterException(
          ErrorCode.INVALID_PARAMETER, "Conflicting flags: " + String.join(", ", present));
    }
    return present.isEmpty() ? "" : present.get(0);
  }
}
