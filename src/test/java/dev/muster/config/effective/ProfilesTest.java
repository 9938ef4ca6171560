package dev.muster.config.effective;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.application.Application;
import dev.muster.config.application.ApplicationIndex;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.merge.EffectiveConfig;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the profile rules that the differential tests do not cover. */
class ProfilesTest {
  private final ShopNamespace shop = new ShopNamespace();

  @AfterEach
  void close() {
    shop.close();
  }

  @Test
  void appNamedItemsAreLayersOnlyAfterOptIn() {
    shop.put("application.yml", "spring.profiles.group.prod: eu")
        .put("application-default.yml", "k: 1")
        .put("application-eu.yml", "k: 2")
        .put("cart.yml", "k: 3")
        .put("cart-prod.yml", "k: 4")
        .put("cart.conf", "k = 5");
    assertEquals("application.yml", ShopNamespace.names(shop.layers("cart")));
    assertEquals(
        Stream.of("cart.yml", "cart-prod.yml", "application-eu.yml")
            .map(Layers.Ignored::untilOptIn)
            .toList(),
        shop.layers("cart", "prod").ignored());
    long before = shop.revision("cart");
    shop.enableAppNamedLayers();
    assertTrue(shop.revision("cart") > before);
    assertEquals(
        "application.yml cart.yml application-default.yml",
        ShopNamespace.names(shop.layers("cart")));
    assertEquals(
        "application.yml cart.yml cart-prod.yml application-eu.yml",
        ShopNamespace.names(shop.layers("cart", "prod")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "spring.profiles: docker",
        "spring.profiles: docker || x",
        "spring.config.activate.on-profile: !default",
        "spring: {profiles: [x, docker]}",
        "spring.config.activate.onProfile: docker"
      })
  void olderAndRelaxedSpellingsActivateDocuments(String condition) {
    shop.put("application.yml", "k: 1\n---\n" + condition + "\nk: 2");
    assertEquals("k=1", ShopNamespace.text(shop.effective("cart")));
    assertEquals("k=2", ShopNamespace.text(shop.effective("cart", "docker")));
  }

  @Test
  void aTypedItemWithoutAnExtensionIsALayer() {
    shop.enableAppNamedLayers()
        .put("pay", "application/yaml", "a: 1\nb: 1", Map.of())
        .put("pay.yml", "b: 2");
    assertEquals("a=1\nb=2", ShopNamespace.text(shop.effective("pay")));
  }

  @Test
  void aNameWithProfilesOfItsOwnIsAnApplication() {
    shop.put("order.yml", "").put("order-api.yml", "").put("order-api-prod.yml", "");
    assertEquals(
        List.of(List.of("order.yml"), List.of("order-api-prod.yml", "order-api.yml")),
        ApplicationIndex.of(shop.state(), ShopNamespace.NAMESPACE).applications().stream()
            .map(Application::items)
            .toList());
  }

  @Test
  void aLabelNamesTheCloudPlatform() {
    shop.put(
        "application.yml", "k: 1\n---\nspring.config.activate.on-cloud-platform: kubernetes\nk: 2");
    assertEquals("k=1", ShopNamespace.text(shop.effective("cart")));
    assertEquals(
        "k=2",
        ShopNamespace.text(
            shop.effective(
                ShopNamespace.labelled("cart", Map.of("cloud-platform", "kubernetes")))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a & b | c", "a | b & c", "(a", "a)", "!", "a &", "a (b)"})
  void aMalformedExpressionIsReportedWithItsLine(String expression) {
    shop.put(
        "application.yml", "k: 1\n---\nspring.config.activate.on-profile: '" + expression + "'");
    assertEquals(
        Map.of("item", "application.yml", "line", 3),
        assertThrows(EffectiveException.class, () -> shop.layers("cart")).members());
  }

  @Test
  void profileNamesMayHavePlaceholders() {
    shop.put(
        "application.properties",
        "region=eu\nspring.profiles.active=${ENV:dev},${region},@maven@,${UNSET}");
    assertEquals(List.of("dev", "eu"), shop.layers("cart").profiles());
  }

  @Test
  void onlyActiveSectionsIncludeItems() {
    shop.put(
            "application.properties",
            "%prod.muster.include=db.yml\n%dev.muster.include=missing.yml\n%prod.pool=9")
        .put("db.yml", "host: db1\npool: 1");
    EffectiveConfig effective = shop.effective("cart", "prod");
    assertEquals("host=db1\npool=9", ShopNamespace.text(effective));
    assertEquals("%prod.pool", effective.properties().get("pool").writtenKey());
  }

  @Test
  void keySearchCoversEveryDocument() {
    shop.enableAppNamedLayers()
        .put("cart.yml", "pool: 1\n---\nspring.config.activate.on-profile: prod\npool: 30");
    KeySearch.Uses uses = shop.uses("pool");
    assertEquals(List.of(1, 4), uses.definitions().stream().map(KeySearch.Place::line).toList());
    assertEquals(
        List.of("1", "30"),
        uses.affected().stream().map(KeySearch.AffectedApplication::value).toList());
  }

  @Test
  void applicationsAndProfilesAreInferredFromNames() {
    Stream.of(
            "application-eu.yml",
            "auth-service-dev.yml",
            "auth-service-eu.yml",
            "cart-service.yml",
            "cart-service-blue.yml",
            "shared/db.yml",
            "nginx.conf")
        .forEach(item -> shop.put(item, "k: 1"));
    shop.put("team/web/application.properties", "%qa.k=1\nspring.profiles.group.all[0]=qa");
    assertEquals(
        List.of(
            List.of(
                "auth-service",
                List.of("dev", "eu"),
                List.of("auth-service-dev.yml", "auth-service-eu.yml")),
            List.of(
                "cart-service",
                List.of("blue", "eu"),
                List.of("cart-service-blue.yml", "cart-service.yml")),
            List.of(
                "team/web",
                List.of("all", "eu", "qa"),
                List.of("team/web/application.properties"))),
        ApplicationIndex.of(shop.state(), ShopNamespace.NAMESPACE).applications().stream()
            .map(app -> List.of(app.name(), app.profiles(), app.items()))
            .toList());
  }
}
