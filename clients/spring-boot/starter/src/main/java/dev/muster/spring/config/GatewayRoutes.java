package dev.muster.spring.config;

import dev.muster.client.ConfigRejectedException;
import dev.muster.spring.config.KeyReaders.Reads;
import java.net.URI;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.gateway.config.GatewayProperties;
import org.springframework.cloud.gateway.config.PropertiesRouteDefinitionLocator;
import org.springframework.cloud.gateway.event.RefreshRoutesResultEvent;
import org.springframework.cloud.gateway.event.RouteDeletedEvent;
import org.springframework.cloud.gateway.filter.factory.GatewayFilterFactory;
import org.springframework.cloud.gateway.handler.predicate.RoutePredicateFactory;
import org.springframework.cloud.gateway.route.RouteDefinition;
import org.springframework.cloud.gateway.route.RouteDefinitionRouteLocator;
import org.springframework.cloud.gateway.support.ConfigurationService;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.convert.ConversionService;
import org.springframework.util.ClassUtils;
import org.springframework.validation.Validator;
import reactor.core.publisher.Flux;

/**
 * Validates the routes of Spring Cloud Gateway for WebFlux, and tracks the values that it has built
 * them from. The gateway rebuilds its routes in the background after each refresh event. If that
 * fails, it only logs the error and keeps the old ones.
 *
 * <p>Load this class only if {@link Libraries#hasGateway}.
 */
final class GatewayRoutes implements ApplicationListener<RefreshRoutesResultEvent> {
  private static final long REBUILD_TIMEOUT_SECONDS = 5;

  /** Differs between releases, so the compiler must not inline the gateway's constant. */
  private static final ConfigurationPropertyName PREFIX =
      ConfigurationPropertyName.of(
          Objects.requireNonNull(
                  GatewayProperties.class.getAnnotation(ConfigurationProperties.class))
              .value());

  private static final ConfigurationPropertyName ROUTES = PREFIX.append("routes");
  private static final ConfigurationPropertyName DEFAULT_FILTERS = PREFIX.append("default-filters");

  private static final boolean CAN_DELETE_WEIGHTS =
      ClassUtils.isPresent(
          "org.springframework.cloud.gateway.event.RouteDeletedEvent",
          GatewayProperties.class.getClassLoader());

  private record Rebuild(@Nullable Values values, CompletableFuture<@Nullable Void> done) {}

  private final ConfigurableApplicationContext context;
  private final Runnable onLateRebuild;
  private final Set<ConfigurationPropertyName> names =
      new HashSet<>(Set.of(ROUTES, DEFAULT_FILTERS));
  private final AtomicReference<@Nullable Rebuild> awaited = new AtomicReference<>();

  /** The ids of the routes to which the gateway assigns a share of a group's requests. */
  private final Set<String> weighted;

  private volatile @Nullable Values built;

  private GatewayRoutes(ConfigurableApplicationContext context, Runnable onLateRebuild) {
    this.context = context;
    this.onLateRebuild = onLateRebuild;
    this.weighted = weightedRoutes();
    if (context.containsBean("corsGatewayFilterApplicationListener")) {
      names.add(PREFIX.append("globalcors.cors-configurations"));
    }
  }

  /** Starts to follow the rebuilds. The action runs if one succeeds after its timeout. */
  static GatewayRoutes observe(ConfigurableApplicationContext context, Runnable onLateRebuild) {
    GatewayRoutes routes = new GatewayRoutes(context, onLateRebuild);
    context.addApplicationListener(routes);
    return routes;
  }

  /**
   * Builds the routes of a trial's bean, if it is the gateway's properties, and discards them.
   *
   * @throws ConfigRejectedException if a gateway could not start with them
   */
  static void validate(ConfigurableApplicationContext context, Object bean) {
    if (!(bean instanceof GatewayProperties properties)) {
      return;
    }
    // An empty route goes first, so that an error in the default filters is not blamed on a route.
    RouteDefinition empty = new RouteDefinition();
    empty.setId("default-filters");
    empty.setUri(URI.create("no://op"));
    AtomicReference<RouteDefinition> latest = new AtomicReference<>();
    // Without an event publisher, no weight or rate limit reaches the running gateway.
    ConfigurationService arguments =
        new ConfigurationService(
            context.getBeanFactory(),
            () -> context.getBean("webFluxConversionService", ConversionService.class),
            context.getBeanProvider(Validator.class)::getIfAvailable);
    try {
      new RouteDefinitionRouteLocator(
              () -> definitions(properties).startWith(empty).doOnNext(latest::set),
              context.getBeanProvider(RoutePredicateFactory.class).orderedStream().toList(),
              context.getBeanProvider(GatewayFilterFactory.class).orderedStream().toList(),
              properties,
              arguments)
          .getRoutes()
          .blockLast();
    } catch (RuntimeException e) {
      int index = properties.getRoutes().indexOf(latest.get());
      String key = index < 0 ? DEFAULT_FILTERS.toString() : ROUTES + "[" + index + "]";
      throw Rejections.of(key + " cannot be built: ", e);
    }
  }

  private static Flux<RouteDefinition> definitions(GatewayProperties properties) {
    return new PropertiesRouteDefinitionLocator(properties).getRouteDefinitions();
  }

  /** Returns the names that a rebuild puts to use, with their values at the last one. */
  Reads reads() {
    return new Reads(names, built);
  }

  /** Runs the action that publishes the refresh event, and waits briefly for changed routes. */
  void rebuild(Change change, Runnable announce) {
    Rebuild rebuild =
        new Rebuild(deleteObsoleteWeights() ? change.after() : built, new CompletableFuture<>());
    awaited.set(rebuild);
    announce.run();
    long timeoutSeconds = names.stream().anyMatch(change::touches) ? REBUILD_TIMEOUT_SECONDS : 0;
    rebuild.done.completeOnTimeout(null, timeoutSeconds, TimeUnit.SECONDS).join();
  }

  @Override
  public void onApplicationEvent(RefreshRoutesResultEvent result) {
    Rebuild rebuild = result.isSuccess() ? awaited.getAndSet(null) : null;
    if (rebuild == null) {
      return;
    }
    built = rebuild.values;
    if (!rebuild.done.complete(null)) {
      onLateRebuild.run();
    }
  }

  /**
   * Deletes the weights of removed routes. The next rebuild would otherwise keep their share of the
   * requests, which then gets a 404. Returns false if there is such a weight, and the gateway is
   * too old to delete it.
   */
  private boolean deleteObsoleteWeights() {
    Set<String> current = weightedRoutes();
    weighted.addAll(current);
    for (String id : new HashSet<>(weighted)) {
      if (CAN_DELETE_WEIGHTS && !current.contains(id)) {
        Object event = new RouteDeletedEvent(this, id);
        context.publishEvent(event);
        weighted.remove(id);
      }
    }
    return weighted.equals(current);
  }

  private Set<String> weightedRoutes() {
    return definitions(context.getBean(GatewayProperties.class))
        .filter(route ->
            route.getPredicates().stream().anyMatch(each -> "Weight".equals(each.getName())))
        .toStream()
        .map(RouteDefinition::getId)
        .collect(Collectors.toCollection(HashSet::new));
  }
}
