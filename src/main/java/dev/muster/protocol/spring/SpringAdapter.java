package dev.muster.protocol.spring;

import dev.muster.access.identity.Identity;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.effective.merge.SpringEnvironment;
import dev.muster.config.item.Content;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.HttpAdapter;
import dev.muster.protocol.http.adapter.SpringBootErrors;
import dev.muster.service.Action;
import dev.muster.service.RequestLimits;
import dev.muster.service.Workers;
import dev.muster.service.cluster.ReplicaStatus;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.Tracking;
import dev.muster.service.config.effective.AppQuery;
import dev.muster.service.config.effective.ConfigServerSettings;
import dev.muster.service.config.effective.EffectiveRead;
import dev.muster.service.config.effective.EffectiveService;
import dev.muster.service.config.effective.EffectiveService.Resolved;
import dev.muster.service.config.effective.Encoding;
import dev.muster.service.config.fallback.Fallback;
import dev.muster.service.config.fallback.FallbackService;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.Bytes;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves effective configurations and plain files to Spring Cloud Config clients. */
@Singleton
public class SpringAdapter extends HttpAdapter {
  private static final String V2_MEDIA_TYPE = "application/vnd.spring-cloud.config-server.v2+json";

  /** The beginnings of the user agents of the clients that may not ask for that media type. */
  private static final List<String> CONFIG_CLIENTS =
      List.of("Java", "Apache-HttpClient/", "Steeltoe/");

  static final String TEXT = "text/plain;charset=UTF-8";

  private final ConfigServerSettings settings;
  private final EffectiveService configurations;
  private final FallbackService files;

  private final Labels labels;
  private final ReplicaStatus replica;
  private final Authenticator authenticator;

  SpringAdapter(
      SpringConfig config,
      Support support,
      EffectiveService configurations,
      FallbackService files,
      ConfigServerSettings settings,
      CipherEndpoints cipherEndpoints,
      Labels labels,
      ReplicaStatus replica,
      MonitorEndpoint monitor) {
    super("spring", "/spring/", config, support);
    this.settings = settings;
    this.configurations = configurations;
    this.files = files;

    this.labels = labels;
    this.replica = replica;
    this.authenticator = support.authenticator();
    cipherEndpoints.addTo(routes);
    routes.post(MonitorEndpoint.PATH, Action.SOURCE_SYNC, monitor::handle);
    for (String extension : List.of("properties", "yml", "yaml", "json")) {
      routes.get("{view}." + extension, Action.READ, exchange -> view(exchange, null, extension));
      routes.get(
          "{label}/{view}." + extension,
          Action.READ,
          exchange -> view(exchange, exchange.path("label"), extension));
    }
    routes.get("{name}/{profiles}", Action.READ, exchange -> environment(exchange, null));
    routes.get(
        "{name}/{profiles}/{label}",
        Action.READ,
        exchange ->
            exchange.has("useDefaultLabel")
                ? file(exchange, null, exchange.path("label"))
                : environment(exchange, exchange.path("label")));
    routes.get(
        "{name}/{profiles}/{label}/{*file}",
        Action.READ,
        exchange -> file(exchange, exchange.path("label"), exchange.path("file")));
  }

  @Override
  protected HttpResult encode(RoutingContext context, MusterException error) {
    return SpringBootErrors.encode(context, error);
  }

  @Override
  protected String token(Exchange exchange) {
    return exchange.header("X-Config-Token");
  }

  @Override
  public int bodyBytesMax(HttpServerRequest request) {
    return MonitorEndpoint.matches(request.path())
        ? RequestLimits.PUSH_EVENT_BYTES_MAX
        : RequestLimits.BODY_BYTES_MAX;
  }

  @Override
  protected Uni<Supplier<Identity>> credentials(Exchange exchange) {
    return MonitorEndpoint.isSigned(exchange)
        ? authenticator.unauthenticated(exchange.context())
        : super.credentials(exchange);
  }

  private Uni<HttpResult> environment(Exchange exchange, @Nullable String label) {
    ConfigRequest request = ConfigRequest.of(exchange, label);
    ClientSpec client = select(exchange, request);
    boolean v2 = exchange.header("Accept").contains(V2_MEDIA_TYPE);
    Supplier<Encoding> encoding =
        () -> {
          String commit = requireServed(exchange, request, client);
          var encoder = new EnvironmentEncoder(request, client.namespace(), v2, commit);
          return new Encoding(
              encoder.toString(),
              effective -> encoder.encode(effective.layers(), withOverrides(effective)));
        };
    return resolve(exchange, client, v2 ? V2_MEDIA_TYPE : HttpResult.JSON, encoding)
        .map(result -> result.withHeader("Muster-Namespace", client.namespace()));
  }

  private @Nullable String requireServed(
      Exchange exchange, ConfigRequest request, ClientSpec client) {
    return labels.requireServed(exchange.namespace(), request.label(), client.namespace());
  }

  private Uni<HttpResult> view(Exchange exchange, @Nullable String label, String extension) {
    ConfigRequest request = ConfigRequest.ofFileName(exchange, label);
    ClientSpec client = select(exchange, request);
    var view = new MergedView(extension, resolvesPlaceholders(exchange));
    Supplier<Encoding> encoding =
        () -> {
          requireServed(exchange, request, client);
          return new Encoding(view.toString(), effective -> view.encode(withOverrides(effective)));
        };
    String type = extension.equals("json") ? HttpResult.JSON : TEXT;
    return resolve(exchange, client, type, encoding);
  }

  private SpringEnvironment withOverrides(EffectiveConfig effective) {
    return new SpringEnvironment(effective.layers().layers(), settings.overrides());
  }

  private Uni<HttpResult> resolve(
      Exchange exchange, ClientSpec client, String type, Supplier<Encoding> encoding) {
    AppQuery query = new AppQuery(client, false, false);
    var read =
        new EffectiveRead(query, false, true, new Tracking("", !exchange.isHead()), encoding);
    // These clients do not poll, and would keep a stale result.
    return replica
        .readLatest(options ->
            configurations.resolve(read, Resolved::configuration).run(exchange.call(), options))
        .map(result -> ok(type, Bytes.wrap(result.get())));
  }

  private Uni<HttpResult> file(Exchange exchange, @Nullable String label, String path) {
    ConfigRequest request = ConfigRequest.of(exchange, label);
    ClientSpec client = select(exchange, request);
    boolean binary = exchange.header("Accept").startsWith(Content.TYPE_DEFAULT);
    boolean resolve = resolvesPlaceholders(exchange);
    List<String> searchPaths = Objects.requireNonNull(client.configServer()).searchPaths();
    return replica
        .readLatest(
            options -> configurations.searchFolders(exchange.call(), client, searchPaths, options))
        .flatMap(folders ->
            files.read(
                exchange.call(),
                client.namespace(),
                List.of(candidates(folders, client.profiles(), path)),
                ReadOptions.LOCAL,
                !exchange.isHead()))
        .invoke(() -> requireServed(exchange, request, client))
        .flatMap(result -> {
          Content content =
              result.get().stream()
                  .findFirst()
                  .orElseThrow(new ItemKey(client.namespace(), path)::notFound)
                  .content();
          return Workers.run(
                  result.large(), () -> Optional.ofNullable(binary ? null : content.text()))
              .flatMap(text ->
                  text.isPresent()
                      ? text(exchange, client, text.get(), resolve)
                      : Uni.createFrom().item(ok(Content.TYPE_DEFAULT, content.data())));
        });
  }

  private Uni<HttpResult> text(Exchange exchange, ClientSpec client, String text, boolean resolve) {
    Uni<String> body =
        resolve && text.contains("${")
            ? configurations.interpolate(exchange.call(), client, settings.overrides(), text)
            : Uni.createFrom().item(text);
    return body.flatMap(filled ->
        Workers.run(
            filled.length() > Workers.INLINE_BYTES_MAX, () -> ok(TEXT, Bytes.utf8(filled))));
  }

  /** Lists a file's locations in Config Server's order: the root and the first profile win. */
  private static Fallback candidates(List<String> folders, List<String> profiles, String path) {
    int dot = path.lastIndexOf('.');
    int end = dot > path.lastIndexOf('/') ? dot : path.length();
    List<String> names =
        Stream.concat(profiles.stream(), Stream.of("default"))
            .map(profile ->
                profile.equals("default")
                    ? path
                    : path.substring(0, end) + "-" + profile + path.substring(end))
            .toList();
    return Fallback.of(
        folders.stream().flatMap(folder -> names.stream().map(folder::concat)).toList());
  }

  private ClientSpec select(Exchange exchange, ConfigRequest request) {
    ClientSpec client = request.select(exchange, settings, labels);
    if (labels.isManagedBy(exchange.namespace(), client.namespace())) {
      exchange.call().withPermissionsOf(exchange.namespace(), client.namespace());
    }
    if (isConfigClient(exchange)) {
      exchange.call().fromProcessOf(client.app(), true);
    } else {
      exchange.markProcess(client.app());
    }
    exchange.identify(
        String.join(".", client.apps()), exchange.call().caller().address(), Map.of());
    return client;
  }

  /** Recognizes a Spring Cloud Config client, which runs on after its only read. */
  private static boolean isConfigClient(Exchange exchange) {
    return exchange.header("Accept").contains(V2_MEDIA_TYPE)
        || CONFIG_CLIENTS.stream().anyMatch(exchange.call().caller().userAgent()::startsWith);
  }

  private static boolean resolvesPlaceholders(Exchange exchange) {
    return switch (exchange.parameter("resolvePlaceholders", "true").toLowerCase(Locale.ROOT)) {
      case "true", "on", "yes", "1" -> true;
      case "false", "off", "no", "0" -> false;
      default ->
          throw MusterException.invalidParameter("resolvePlaceholders", "must be true or false");
    };
  }

  private static HttpResult ok(String type, Bytes body) {
    return HttpResult.of(200).withContent(type, body);
  }
}
