package dev.muster.protocol.apollo;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.access.identity.Identity;
import dev.muster.config.transfer.archive.ApolloNames;
import dev.muster.error.MusterException;
import dev.muster.format.Format;
import dev.muster.protocol.http.HttpCalls;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.HttpAdapter;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.protocol.http.adapter.SpringBootErrors;
import dev.muster.service.Action;
import dev.muster.service.Workers;
import dev.muster.service.access.SigningKeyService;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.fallback.FallbackService;
import dev.muster.service.config.fallback.FallbackService.Watch;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.Bytes;
import dev.muster.store.replicated.ClusterClock;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Serves configuration items to Apollo clients. */
@Singleton
public class ApolloAdapter extends HttpAdapter {
  private static final String NAMESPACE = "{app}/{cluster}/{namespace}";
  private static final String META_SERVICE_PATH = "services/config";
  private static final Duration POLL_TIMEOUT_MIN = Duration.ofSeconds(1);
  private static final Duration POLL_TIMEOUT_MAX = Duration.ofSeconds(60);

  private final ApolloConfig config;
  private final FallbackService items;
  private final SigningKeyService keys;
  private final AuthenticationMode authenticationMode;
  private final ClusterClock clock;

  ApolloAdapter(
      ApolloConfig config,
      Support support,
      FallbackService items,
      SigningKeyService keys,
      AuthenticationMode authenticationMode,
      ClusterClock clock) {
    super("apollo", "/apollo/", config, support);
    checkPollTimeout(config.pollTimeout());
    this.config = config;
    this.clock = clock;
    this.items = items;
    this.keys = keys;
    this.authenticationMode = authenticationMode;
    routes
        .get("configs/" + NAMESPACE, Action.READ, this::configs)
        .get(
            "configfiles/" + NAMESPACE,
            Action.READ,
            configFileHandler(release -> text(Format.TEXT, release.asProperties())))
        .get(
            "configfiles/json/" + NAMESPACE,
            Action.READ,
            configFileHandler(release -> json(release.configurations())))
        .get("configfiles/raw/" + NAMESPACE, Action.READ, configFileHandler(ApolloAdapter::raw))
        .get("notifications/v2", Action.READ, this::notificationsV2)
        .get("notifications", Action.READ, this::notificationsV1)
        // Clients do not sign this request.
        .unauthenticated(HttpMethod.GET, META_SERVICE_PATH, Action.BROWSE, this::services);
  }

  /** Fails the startup if the timeout is out of range. */
  static void checkPollTimeout(Duration timeout) {
    if (timeout.compareTo(POLL_TIMEOUT_MIN) < 0 || timeout.compareTo(POLL_TIMEOUT_MAX) > 0) {
      throw new ConfigurationException(
          "muster.apollo.poll-timeout must be 1s to 60s, but is " + timeout.toMillis() + "ms");
    }
  }

  @Override
  protected HttpResult encode(RoutingContext context, MusterException error) {
    return SpringBootErrors.encode(context, error);
  }

  @Override
  protected Uni<Supplier<Identity>> credentials(Exchange exchange) {
    if (authenticationMode != AuthenticationMode.TOKENS
        || !exchange.header("Authorization").startsWith(RequestSignature.SCHEME)) {
      return super.credentials(exchange);
    }
    RequestSignature signature = RequestSignature.parse(exchange, clock.millis());
    return keys.authenticate(
        new ItemKey(exchange.namespace(), ApolloNames.accessKeysItem(signature.app())),
        signature::isSignedWith);
  }

  private Uni<HttpResult> configs(Exchange exchange) {
    AppScope scope = scope(exchange);
    String namespace = exchange.path("namespace");
    return read(
        exchange,
        scope,
        release ->
            release.matches(exchange.parameter("releaseKey", ""))
                ? HttpResult.of(304)
                : json(
                    Map.of(
                        "appId",
                        scope.app(),
                        "cluster",
                        scope
                            .clusterOf(release.winningItem().name(), namespace)
                            .orElse(exchange.path("cluster")),
                        "namespaceName",
                        namespace,
                        "configurations",
                        release.configurations(),
                        "releaseKey",
                        release.key())));
  }

  private Routes.Handler configFileHandler(Function<ApolloRelease, HttpResult> encoder) {
    return exchange -> read(exchange, scope(exchange), encoder);
  }

  private Uni<HttpResult> read(
      Exchange exchange, AppScope scope, Function<ApolloRelease, HttpResult> encoder) {
    String namespace = exchange.path("namespace");
    long minRevision =
        Math.max(
            ApolloRelease.versionOf(exchange.parameter("releaseKey", "")),
            Notifications.notifiedRevision(exchange));
    return items
        .read(
            exchange.call(),
            exchange.namespace(),
            scope.locate(namespace),
            ReadOptions.LOCAL.atLeast(minRevision),
            !exchange.isHead())
        .flatMap(result -> {
          if (result.get().isEmpty()) {
            throw new ItemKey(exchange.namespace(), scope.app() + "/" + ApolloNames.file(namespace))
                .notFound();
          }
          return Workers.run(
              result.large(),
              () -> encoder.apply(new ApolloRelease(result.get(), result.version())));
        });
  }

  private Uni<HttpResult> notificationsV2(Exchange exchange) {
    return poll(exchange, Notifications.decode(exchange), Notifications::encode);
  }

  /** The first version of the long poll, which watches one namespace. */
  private Uni<HttpResult> notificationsV1(Exchange exchange) {
    return poll(
        exchange,
        Map.of(
            exchange.parameter("namespace", "application"), exchange.number("notificationId", -1)),
        changed -> Notifications.encode(changed).get(0));
  }

  private Uni<HttpResult> poll(
      Exchange exchange, Map<String, Long> ids, Function<Map<String, Long>, Object> body) {
    AppScope scope =
        AppScope.of(exchange, exchange.required("appId"), exchange.required("cluster"));
    Map<String, Watch> watches = new LinkedHashMap<>();
    ids.forEach((name, id) -> watches.put(name, new Watch(scope.locate(name), id)));
    return items
        .await(exchange.call(), exchange.namespace(), watches, config.pollTimeout())
        .map(result -> result.isUnchanged() ? HttpResult.of(304) : json(body.apply(result.get())));
  }

  private Uni<HttpResult> services(Exchange exchange) {
    RoutingContext context = exchange.context();
    Stream<String> urls =
        config
            .advertisedUrls()
            .map(nodes ->
                nodes.stream()
                    .map(node -> node.toString().replaceFirst("/$", "") + context.request().path()))
            .orElseGet(
                () -> Stream.of(HttpCalls.origin(context) + HttpCalls.originalPath(context)));
    return exchange.constant(
        json(
            urls.map(url -> url.substring(0, url.lastIndexOf(META_SERVICE_PATH)))
                .map(url ->
                    Map.of(
                        "appName", "APOLLO-CONFIGSERVICE", "instanceId", url, "homepageUrl", url))
                .toList()));
  }

  private static AppScope scope(Exchange exchange) {
    return AppScope.of(exchange, exchange.path("app"), exchange.path("cluster"));
  }

  private static HttpResult raw(ApolloRelease release) {
    return text(
        release.isProperties()
            ? Format.TEXT
            : Format.ofName(release.winningItem().name()).orElse(Format.TEXT),
        release.asRaw());
  }

  private static HttpResult text(Format format, String body) {
    return HttpResult.of(200)
        .withContent(format.contentType() + ";charset=UTF-8", Bytes.utf8(body));
  }

  private static HttpResult json(Object body) {
    return HttpResult.of(200).withJson(body);
  }
}
