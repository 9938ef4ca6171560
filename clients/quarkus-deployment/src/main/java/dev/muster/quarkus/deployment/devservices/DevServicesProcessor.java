package dev.muster.quarkus.deployment.devservices;

import static dev.muster.quarkus.internal.DevServicesSettings.PREFIX;

import dev.muster.client.MusterBuilder;
import dev.muster.quarkus.Connection;
import dev.muster.quarkus.deployment.MusterProcessor;
import io.quarkus.bootstrap.model.ApplicationModel;
import io.quarkus.bootstrap.resolver.maven.BootstrapMavenException;
import io.quarkus.bootstrap.workspace.WorkspaceModule;
import io.quarkus.deployment.Capabilities;
import io.quarkus.deployment.Capability;
import io.quarkus.deployment.IsDevServicesSupportedByLaunchMode;
import io.quarkus.deployment.annotations.BuildProducer;
import io.quarkus.deployment.annotations.BuildStep;
import io.quarkus.deployment.builditem.ApplicationInfoBuildItem;
import io.quarkus.deployment.builditem.CuratedApplicationShutdownBuildItem;
import io.quarkus.deployment.builditem.DevServicesResultBuildItem;
import io.quarkus.deployment.builditem.LaunchModeBuildItem;
import io.quarkus.deployment.dev.devservices.DevServicesConfig;
import io.quarkus.deployment.pkg.builditem.CurateOutcomeBuildItem;
import io.quarkus.runtime.LaunchMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Starts a server if the application names none, and keeps it across live reloads.
 *
 * <p>Quarkus' own service lifecycle is not used, because it needs a dependency on Quarkus, which
 * would reach the applications that use this library with plain SmallRye Config or Stork.
 */
class DevServicesProcessor {
  private static final Logger LOG = Logger.getLogger(DevServicesProcessor.class);

  private static volatile @Nullable DevServer running;

  @BuildStep(onlyIf = {IsDevServicesSupportedByLaunchMode.class, DevServicesConfig.Enabled.class})
  void start(
      MusterDevServicesConfig config,
      CurateOutcomeBuildItem outcome,
      ApplicationInfoBuildItem application,
      Capabilities capabilities,
      LaunchModeBuildItem launchMode,
      CuratedApplicationShutdownBuildItem shutdown,
      BuildProducer<DevServicesResultBuildItem> results)
      throws IOException, InterruptedException {
    if (!config.enabled() || setting(Connection.URL).isPresent()) {
      if (running != null) {
        // After a live reload, Quarkus would keep the stopped server's URL.
        results.produce(result("Stopped", Map.of(Connection.URL, "", PREFIX + Connection.URL, "")));
      }
      stop();
      return;
    }
    DevServer.Spec spec;
    try {
      spec = spec(config, outcome.getApplicationModel());
    } catch (BootstrapMavenException e) {
      // An application that does not need Muster in dev mode and tests must still start.
      LOG.warnf(
          "Dev Services for Muster are off. Set muster.devservices.server to an installed server,"
              + " muster.url to a running one, or muster.devservices.enabled=false. Cause: %s",
          e.getCause() == null ? e.getMessage() : e.getCause().getMessage());
      return;
    }
    DevServer server = running;
    if (server == null || !server.isRunning(spec)) {
      stop();
      server = DevServer.start(spec);
      running = server;
      shutdown.addCloseTask(DevServicesProcessor::stop, false);
      if (launchMode.getLaunchMode() == LaunchMode.DEVELOPMENT) {
        server.watchSeed();
      }
      LOG.infof("Dev Services started Muster at %s", server.url());
    }
    boolean hasPort =
        capabilities.isPresent(Capability.VERTX_HTTP)
            || setting("muster.registration.port").isPresent();
    String url = server.url().toString();
    results.produce(
        result(
            "A temporary Muster server, seeded from " + spec.seed(),
            Map.of(
                Connection.URL,
                url,
                PREFIX + Connection.URL,
                url,
                PREFIX + Connection.CACHE_DIRECTORY,
                server.clientCache().toString(),
                PREFIX + "muster.app",
                setting("muster.items").isPresent() ? "" : application.getName(),
                PREFIX + "muster.registration.enabled",
                Boolean.toString(hasPort))));
  }

  @SuppressWarnings("deprecation") // Older Quarkus versions lack the replacement of name().
  private static DevServicesResultBuildItem result(String description, Map<String, String> config) {
    return DevServicesResultBuildItem.discovered()
        .name(MusterProcessor.FEATURE)
        .description(description)
        .config(config)
        .build();
  }

  private static DevServer.Spec spec(MusterDevServicesConfig config, ApplicationModel model)
      throws BootstrapMavenException {
    WorkspaceModule module = model.getApplicationModule();
    Path base = (module == null ? Path.of("") : module.getModuleDir().toPath()).toAbsolutePath();
    Path seed = base.resolve(config.seed().orElse(Path.of(MusterDevServicesConfig.SEED_DEFAULT)));
    if (config.seed().isPresent() && !Files.isDirectory(seed)) {
      throw new IllegalArgumentException("muster.devservices.seed is not a directory: " + seed);
    }
    if (config.port() < 0 || config.port() > 65_535) {
      throw new IllegalArgumentException(
          "muster.devservices.port must be from 0 to 65535, not " + config.port());
    }
    Optional<Path> installed = config.server();
    return new DevServer.Spec(
        installed.isPresent() ? base.resolve(installed.get()) : ServerArtifact.resolve(model, base),
        config.port(),
        config.startTimeout(),
        setting(Connection.NAMESPACE).orElse(MusterBuilder.NAMESPACE_DEFAULT),
        seed);
  }

  private static Optional<String> setting(String name) {
    return ConfigProvider.getConfig()
        .getOptionalValue(name, String.class)
        .filter(value -> !value.isBlank());
  }

  private static void stop() {
    DevServer server = running;
    running = null;
    if (server != null) {
      server.close();
    }
  }
}
