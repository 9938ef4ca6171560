package dev.muster.quarkus.deployment;

import dev.muster.quarkus.Connection;
import dev.muster.quarkus.config.BuildTimeSettings;
import dev.muster.quarkus.internal.DevServicesSettings;
import io.quarkus.deployment.IsDevelopment;
import io.quarkus.deployment.annotations.BuildProducer;
import io.quarkus.deployment.annotations.BuildStep;
import io.quarkus.deployment.builditem.ApplicationInfoBuildItem;
import io.quarkus.deployment.builditem.CombinedIndexBuildItem;
import io.quarkus.deployment.builditem.ConfigurationBuildItem;
import io.quarkus.deployment.builditem.DevServicesLauncherConfigResultBuildItem;
import io.quarkus.deployment.builditem.FeatureBuildItem;
import io.quarkus.deployment.builditem.GeneratedResourceBuildItem;
import io.quarkus.deployment.builditem.nativeimage.NativeImageResourceBuildItem;
import io.quarkus.devui.spi.page.CardPageBuildItem;
import io.quarkus.devui.spi.page.ExternalPageBuilder;
import io.quarkus.devui.spi.page.Page;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Announces the extension, lists the build-time settings for it, and adds its card to the Dev UI.
 */
public final class MusterProcessor {
  public static final String FEATURE = "muster";

  @BuildStep
  FeatureBuildItem feature() {
    return new FeatureBuildItem(FEATURE);
  }

  /** Records only names, because a value such as a registry's password must stay out of the jar. */
  @BuildStep
  GeneratedResourceBuildItem buildTimeSettings(
      ConfigurationBuildItem configuration,
      CombinedIndexBuildItem index,
      BuildProducer<NativeImageResourceBuildItem> included) {
    var read = configuration.getReadResult();
    Stream<String> mapped =
        Stream.concat(
                read.getBuildTimeMappings().stream(), read.getBuildTimeRunTimeMappings().stream())
            .flatMap(mapping -> mapping.getProperties().keySet().stream());
    Stream<String> conditions =
        Stream.of("IfBuildProperty", "UnlessBuildProperty")
            .map(name -> "io.quarkus.arc.properties." + name)
            .flatMap(
                name ->
                    Stream.concat(
                        index.getIndex().getAnnotations(name).stream(),
                        index.getIndex().getAnnotations(name + "$List").stream()
                            .flatMap(repeated -> Stream.of(repeated.value().asNestedArray()))))
            .map(condition -> condition.value("name").asString());
    String names = Stream.concat(mapped, conditions).sorted().collect(Collectors.joining("\n"));
    included.produce(new NativeImageResourceBuildItem(BuildTimeSettings.RESOURCE));
    return new GeneratedResourceBuildItem(
        BuildTimeSettings.RESOURCE, names.getBytes(StandardCharsets.UTF_8));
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
        .map(
            app ->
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
