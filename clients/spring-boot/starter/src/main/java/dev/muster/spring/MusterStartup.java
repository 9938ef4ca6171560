package dev.muster.spring;

import dev.muster.client.Muster;
import dev.muster.spring.config.LiveConfiguration;
import dev.muster.spring.config.MusterImport;
import dev.muster.spring.config.StartupException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.DeferredLog;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Connects an application to Muster and loads its configuration. It runs after Spring Boot has read
 * the local files, so that any of them can hold the settings, and before logging is configured.
 */
final class MusterStartup implements ApplicationListener<ApplicationEvent>, Ordered {
  static final String CLIENT_BEAN = "muster";

  private final DeferredLog log = new DeferredLog();
  private @Nullable SpringApplication application;
  private @Nullable ConfigurableApplicationContext context;
  private @Nullable Muster client;
  private @Nullable LocalServer localServer;
  private @Nullable LiveConfiguration configuration;
  private volatile boolean hasStarted;

  @Override
  public int getOrder() {
    return LoggingApplicationListener.DEFAULT_ORDER - 5;
  }

  @Override
  public void onApplicationEvent(ApplicationEvent event) {
    if (event instanceof ApplicationEnvironmentPreparedEvent prepared && application == null) {
      application = prepared.getSpringApplication();
      connect(prepared.getEnvironment());
    }
    // Child contexts pass their events up to this listener too.
    if (event.getSource() != application && event.getSource() != context) {
      return;
    }
    if (event instanceof ApplicationContextInitializedEvent initialized) {
      log.switchTo(MusterStartup.class);
      if (client != null) {
        prepare(initialized.getApplicationContext(), client);
      }
    } else if (event instanceof ApplicationStartedEvent started) {
      hasStarted = true;
      if (configuration != null) {
        configuration.start(started.getApplicationContext());
      }
    } else if (event instanceof ApplicationFailedEvent failed) {
      if (configuration != null) {
        configuration.fail(failed.getException());
      }
      disconnect();
    } else if (event instanceof ContextClosedEvent && configuration != null) {
      configuration.close(); // An update would fail on the closing beans, and halt its rollout.
    }
  }

  private void connect(ConfigurableEnvironment environment) {
    MusterProperties settings =
        Binder.get(environment).bindOrCreate("muster", MusterProperties.class);
    MusterImport imported = MusterImport.find(environment);
    if (!settings.enabled()) {
      return;
    }
    if (settings.local().enabled()) {
      localServer = LocalServer.start(settings.local());
      client = Clients.named(settings, environment).server(localServer.url()).build();
      localServer.seed(client);
      environment.getPropertySources().addFirst(localServer.settings());
    } else if (!settings.url().isEmpty()) {
      client = Clients.forCluster(settings, environment, log);
    } else if (imported == null || imported.mayBeMissing()) {
      log.warn("Muster is not used, because muster.url is not set");
      return;
    } else {
      throw new StartupException(
          "spring.config.import has muster:, but muster.url is not set.",
          "Set muster.url or MUSTER_URL. In a test, set muster.local.enabled=true for a temporary server, or muster.enabled=false for none.");
    }
    // The instance lists are watched, so the load balancer's cache would only delay changes.
    environment
        .getPropertySources()
        .addLast(
            new MapPropertySource(
                "musterDefaults", Map.of("spring.cloud.loadbalancer.cache.enabled", "false")));
    if (imported == null) {
      log.info(
          "No configuration is loaded from Muster, because spring.config.import lacks muster:");
    } else {
      configuration = new LiveConfiguration(client, environment, log);
      configuration.load(settings.startTimeout(), imported.mayBeMissing());
    }
  }

  private void prepare(ConfigurableApplicationContext newContext, Muster connected) {
    context = newContext;
    DefaultListableBeanFactory beans = (DefaultListableBeanFactory) newContext.getBeanFactory();
    beans.registerSingleton(CLIENT_BEAN, connected);
    // Registered first, so it runs last. A failed start still needs the client for its report.
    beans.registerDisposableBean(
        CLIENT_BEAN,
        () -> {
          if (hasStarted) {
            disconnect();
          }
        });
    if (configuration != null) {
      configuration.prepare(beans);
    }
  }

  private void disconnect() {
    if (client != null) {
      client.close();
    }
    if (localServer != null) {
      localServer.close();
    }
  }
}
