package dev.muster.quarkus.deployment;

import dev.muster.quarkus.Connection;
import dev.muster.quarkus.internal.DevServicesSettings;
import io.quarkus.arc.deployment.AdditionalBeanBuildItem;
import io.quarkus.deployment.IsDevelopment;
import io.quarkus.deployment.annotations.BuildStep;
import io.quarkus.deployment.builditem.ApplicationInfoBuildItem;
import io.quarkus.deployment.builditem.DevServicesLauncherConfigResultBuildItem;
import io.quarkus.deployment.builditem.FeatureBuildItem;
import io.quarkus.devui.spi.page.CardPageBuildItem;
import io.quarkus.devui.spi.page.ExternalPageBuilder;
import io.quarkus.devui.spi.page.Page;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Function;
import org.eclipse.microprofile.config.ConfigProvider;

/** Announces the extension, and adds its beans and its card in the Dev UI. */
public final class MusterProcessor {
  public static final String FEATURE = "muster";

  @BuildStep
  FeatureBuildItem feature() {
    return new FeatureBuildItem(FEATURE);
  }

  /**
   * The runtime jar is no bean archive. Bean discovery would warn of its classes that extend those
   * of optional libraries.
   */
  @BuildStep
  AdditionalBeanBuildItem beans() {
    return new AdditionalBeanBuildItem(
        "dev.muster.quarkus.config.ConfigLifecycle",
        "dev.muster.quarkus.registration.AutoRegistration",
        "dev.muster.quarkus.registration.SelfRestart",
        "dev.muster.quarkus.stork.GrpcDiscovery");
  }

  @BuildStep(onlyIf = IsDevelopment.class)
  CardPageBuildItem card(
      DevServicesLauncherConfigResultBuildItem devServices, ApplicationInfoBuildItem application) {
    return card(
        key ->
            ConfigProvider.getConfig()
                .getOptionalValue(key, String.class)
                .or(() -> Optional.ofNullable(devServices.getConfig().get(key)))
                .filter(value -> !value.isBlank()),
        application.getName());
  }

  /** Links to the dashboard and its pages for this application. */
  static CardPageBuildItem card(Function<String, Optional<String>> configured, String name) {
    CardPageBuildItem card = new CardPageBuildItem();
    Optional<Connection> connection = Connection.of(configured);
    if (connection.isEmpty()) {
      return card;
    }
    URI server = connection.get().servers().get(0);
    String dashboard = server.toString().replaceFirst("/*$", "/");
    String namespace = dashboard + "#/ns/" + encode(connection.get().namespace());
    card.addPage(link("Dashboard", "gauge", dashboard, server.getAuthority()));
    Function<String, Optional<String>> setting = DevServicesSettings.over(configured);
    setting
        .apply("muster.app")
        .map(app ->
            link("Configuration", "sliders", namespace + "/applications/" + encode(app), app))
        .ifPresent(card::addPage);
    String service = setting.apply("muster.registration.service").orElse(name);
    if (setting.apply("muster.registration.enabled").map(Boolean::parseBoolean).orElse(false)) {
      card.addPage(
          link("Instances", "server", namespace + "/services/" + encode(service), service));
    }
    return card;
  }

  private static ExternalPageBuilder link(String title, String icon, String url, String label) {
    // The dashboard forbids framing.
    return Page.externalPageBuilder(title)
        .url(url, url)
        .doNotEmbed()
        .icon("font-awesome-solid:" + icon)
        .staticLabel(label);
  }

  private static String encode(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
