package dev.muster.spring.discovery;

import dev.muster.client.Instance;
import dev.muster.client.Muster;
import dev.muster.client.Registration;
import dev.muster.client.internal.framework.ManagedInstance;
import dev.muster.spring.MusterProperties;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/**
 * Registers the application once it is ready, reports its health, and drains it before shutdown.
 */
public final class SelfRegistration {
  private static final Log LOG = LogFactory.getLog(SelfRegistration.class);

  private static final Set<String> GRPC_STARTED_EVENTS =
      Set.of(
          "org.springframework.grpc.server.lifecycle.GrpcServerStartedEvent",
          "net.devh.boot.grpc.server.event.GrpcServerStartedEvent");

  private final Muster client;
  private final MusterProperties.Registration settings;
  private final ApplicationContext context;
  private final Readiness readiness;
  private final ExecutorService checks =
      Executors.newSingleThreadExecutor(threads("muster-health-"));
  private final ScheduledExecutorService updates =
      Executors.newSingleThreadScheduledExecutor(threads("muster-registration-"));
  private final AtomicBoolean isStarted = new AtomicBoolean();
  private volatile @Nullable ManagedInstance managed;
  private volatile int grpcPort;
  private volatile boolean wasReady;
  private volatile Optional<String> lastFailure = Optional.empty();

  public SelfRegistration(
      Muster client,
      MusterProperties.Registration settings,
      ApplicationContext context,
      Readiness readiness) {
    this.client = client;
    this.settings = settings;
    this.context = context;
    this.readiness = readiness;
  }

  private static CustomizableThreadFactory threads(String prefix) {
    CustomizableThreadFactory factory = new CustomizableThreadFactory(prefix);
    factory.setDaemon(true);
    return factory;
  }

  /**
   * Follows the application's events. An {@code @EventListener} method would look its bean up for
   * each event, which fails for a child context that closes after the bean's destruction.
   */
  public void listenTo(ConfigurableApplicationContext application) {
    application.addApplicationListener((ApplicationEvent event) -> onEvent(event));
    application.addApplicationListener(new Drain());
  }

  private void onEvent(ApplicationEvent event) {
    if (event instanceof AvailabilityChangeEvent<?> change) {
      boolean isFromChild =
          event.getSource() instanceof ApplicationContext source && source != context;
      if (change.getState() == ReadinessState.ACCEPTING_TRAFFIC && !isFromChild) {
        start();
      }
    } else {
      onGrpcStarted(event);
    }
  }

  /** Notes the port of a gRPC server. An in-process server has none. */
  private void onGrpcStarted(ApplicationEvent event) {
    if (GRPC_STARTED_EVENTS.contains(event.getClass().getName())
        && new BeanWrapperImpl(event).getPropertyValue("port") instanceof Integer port
        && port > 0) {
      grpcPort = port;
    }
  }

  private void start() {
    if (isStarted.getAndSet(true)) {
      return;
    }
    Environment environment = context.getEnvironment();
    Integer port =
        settings.port() != null
            ? settings.port()
            : environment.getProperty("local.server.port", Integer.class);
    String service =
        settings.service() != null
            ? settings.service()
            : environment.getProperty("spring.application.name");
    if (port == null) {
      LOG.info("Not registering, because there is no web server or muster.registration.port");
    } else if (service == null) {
      LOG.warn("Not registering, because spring.application.name is not set");
    } else {
      RegisteredAddress address = new RegisteredAddress(environment, settings.address());
      Instance described = instance(environment, address.value(), port);
      ManagedInstance instance =
          new ManagedInstance(client, service, () -> described, LOG::info, LOG::warn);
      managed = instance;
      // The check resolves Muster's name, which must not delay the start.
      updates.execute(() -> address.warning().ifPresent(LOG::warn));
      var unused =
          updates.scheduleWithFixedDelay(
              () -> update(instance),
              0,
              settings.healthInterval().toMillis(),
              TimeUnit.MILLISECONDS);
    }
  }

  /**
   * The id is the end of the client's name, by which a rollout's health gate finds its canaries.
   */
  private Instance instance(Environment environment, String address, int port) {
    String id = client.clientName().substring(client.clientName().indexOf('@') + 1);
    Instance instance =
        Instance.of(id, address, port)
            .withZone(settings.zone())
            .withRegion(settings.region())
            .withVersion(
                settings.version() != null
                    ? settings.version()
                    : environment.getProperty("spring.application.version", ""))
            .withWeight(settings.weight())
            .withTags(settings.tags().toArray(String[]::new))
            .withTtl(settings.ttl());
    boolean isSecure = usesTls(environment, "server.ssl.", false);
    Integer management = environment.getProperty("local.management.port", Integer.class);
    if (management != null
        && !management.equals(environment.getProperty("local.server.port", Integer.class))) {
      boolean isHttps = usesTls(environment, "management.server.ssl.", isSecure);
      instance = instance.withPort("management", management, isHttps ? "https" : "http");
    }
    if (grpcPort > 0) {
      instance = instance.withPort("grpc", grpcPort, "grpc");
    }
    if (isSecure) {
      instance = instance.withMetadata(MusterDiscoveryClient.SECURE, "true");
    }
    for (Map.Entry<String, String> entry : settings.metadata().entrySet()) {
      instance = instance.withMetadata(entry.getKey(), entry.getValue());
    }
    return instance;
  }

  private static boolean usesTls(Environment environment, String prefix, boolean inherited) {
    boolean hasKey =
        Stream.of("bundle", "key-store", "certificate")
            .anyMatch(name -> environment.containsProperty(prefix + name));
    return environment.getProperty(prefix + "enabled", Boolean.class, hasKey || inherited);
  }

  /**
   * Registers the instance if it is ready, and reports its health. The next run retries a failure.
   */
  private void update(ManagedInstance instance) {
    try {
      Optional<String> problem = readiness.problem(checks);
      lastFailure = problem;
      wasReady = problem.isEmpty();
      instance.update(problem);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      instance.warnOnce(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Runs before executors and the web server stop, so the application serves until it is drained.
   */
  @Order(Ordered.HIGHEST_PRECEDENCE + 100)
  private final class Drain implements ApplicationListener<ContextClosedEvent> {
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
      if (event.getApplicationContext() != context) {
        return;
      }
      updates.shutdown();
      Optional.ofNullable(managed).ifPresent(instance -> instance.stop(settings.drainTimeout()));
      updates.shutdownNow();
      checks.shutdownNow();
    }
  }

  /** Returns the result of the last readiness check, or empty if this class runs no checks. */
  Optional<Boolean> wasReady() {
    return managed == null ? Optional.empty() : Optional.of(wasReady);
  }

  /** Returns why the last readiness check has failed, if it has. */
  Optional<String> lastFailure() {
    return lastFailure;
  }

  void withdraw() {
    Optional.ofNullable(managed).ifPresent(instance -> instance.withdraw(settings.drainTimeout()));
  }

  void restore() {
    Optional.ofNullable(managed).ifPresent(ManagedInstance::restore);
  }

  /** Returns the state of the registration, or empty before the first attempt. */
  public Optional<Registration.State> state() {
    return Optional.ofNullable(managed).flatMap(ManagedInstance::state);
  }
}
