package dev.muster.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.client.Muster;
import dev.muster.client.MusterNode;
import dev.muster.client.Planted;
import dev.muster.spring.config.StartupException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.properties.bind.validation.BindValidationException;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.core.env.Environment;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/** Tests where an application gets its first values, and how it fails without them. */
class StartupIT extends Fixture {
  @Test
  void runsOnTheBootVersionOfThisModule() {
    assertThat(SpringBootVersion.getVersion())
        .isEqualTo(System.getProperty("expected.boot.version"));
  }

  @Test
  void followsConfigServersRulesAndSpringsPrecedence() {
    operator
        .put(
            "application.yml",
            "shop: {poolSize: 2, hosts: [a, b, c]}\nspring.profiles.group.prod: eu")
        .put(
            "shop.yml",
            "spring.config.import: shared.yml\nshop.banner: ${HOME_PAGE:home}\nlocal: remote\nargument: remote")
        .put("shared.yml", "shop.flags: {octal: 010, switch: off}")
        .put("shop-eu.yml", "shop: {pool-size: 3, hosts: d}");
    var context = start("spring.profiles.active=prod", "argument=given", "HOME_PAGE=start");
    Shop shop = context.getBean(Shop.class);
    assertThat(shop.settings.getPoolSize()).isEqualTo(3);
    assertThat(shop.settings.getHosts()).containsExactly("d");
    assertThat(shop.settings.getFlags()).isEqualTo(Map.of("octal", 8, "switch", false));
    assertThat(shop.banner).isEqualTo("start");
    Environment environment = context.getEnvironment();
    assertThat(environment.getActiveProfiles()).containsExactly("prod", "eu");
    assertThat(environment.getProperty("region"))
        .as("from the local file of eu")
        .isEqualTo("Europe");
    assertThat(environment.getProperty("local")).isEqualTo("remote");
    assertThat(environment.getProperty("argument")).isEqualTo("given");
  }

  @Test
  void startsOnACanaryAndHaltsItIfThatFails() throws Exception {
    operator.put("shop.yml", "limits.orders: 2").canary("shop.yml", "limits.orders: 0");
    assertThatThrownBy(this::start).hasRootCauseInstanceOf(BindValidationException.class);
    assertThat(operator.awaitHalt("shop.yml")).contains("failed to start", "limits.orders");

    operator.canary("shop.yml", "limits.orders: 3");
    assertThat(start().getBean(Shop.Limits.class).orders()).isEqualTo(3);
  }

  @Test
  void startsFromTheCacheDuringAnOutageAndFailsWithoutOne() throws Exception {
    // The socket accepts connections and never responds.
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String down = "muster.url=http://127.0.0.1:" + silent.getLocalPort();
      assertThatThrownBy(() -> start(down, "muster.start-timeout=100ms"))
          .isInstanceOf(StartupException.class)
          .hasMessageContaining("no cached copy");

      operator.put("shop.yml", "shop.pool-size: 7");
      var online = start();
      operator.awaitReport("shop.yml", "applied");
      online.close();
      assertThat(start(down).getBean(Shop.Settings.class).getPoolSize()).isEqualTo(7);
    }
  }

  @Test
  void startsFromAnEncryptedCacheIfItHasASecret() throws Exception {
    String key =
        "muster.cache-key-file=" + Files.writeString(directory.resolve("key"), "0".repeat(32));
    operator.put("shop.yml?secret=true", "password: " + Planted.PASSWORD);
    var online = start(key);
    operator.awaitReport("shop.yml", "applied");
    online.close();
    assertThat(Planted.in(directory.resolve("cache"))).isEmpty();

    String down = "muster.url=http://127.0.0.1:" + MusterNode.freePort();
    assertThatThrownBy(() -> start(down, "muster.start-timeout=100ms"))
        .hasMessageContaining("no cached copy");
    assertThat(start(down, key).getEnvironment().getProperty("password"))
        .isEqualTo(Planted.PASSWORD);
    assertThat(Planted.in(directory.resolve("cache"))).isEmpty();
  }

  @Test
  void anOptionalImportTakesValuesThatArriveLater() throws Exception {
    Path file = Files.writeString(directory.resolve("file"), "");
    operator.put("shop.yml", "shop.pool-size: 4");
    var context =
        start(
            "spring.config.import=optional:muster:",
            "muster.start-timeout=0s",
            "muster.cache-directory=" + file.resolve("unusable"));
    operator.awaitReport("shop.yml", "applied");
    assertThat(context.getBean(Shop.Settings.class).getPoolSize()).isEqualTo(4);
  }

  @Test
  void namesWhatIsWrong() {
    assertThatThrownBy(() -> start("muster.url=")).hasMessageContaining("muster.url is not set");
    assertThatThrownBy(() -> start("spring.config.import=muster:http://127.0.0.1"))
        .isInstanceOf(StartupException.class);
    assertThatThrownBy(() ->
            start(
                "muster.local.enabled=true", "muster.local.server=" + directory.resolve("missing")))
        .hasMessageContaining("Cannot start a local");
    assertThatThrownBy(() -> start("muster.instance-id=a@b"))
        .hasMessageContaining("muster.instance-id");
    operator.put("shop.yml", "muster.include: missing.yml");
    assertThatThrownBy(this::start)
        .isInstanceOf(StartupException.class)
        .hasMessageContaining("missing.yml");
    assertThat(start("muster.enabled=false").getBeansOfType(Muster.class)).isEmpty();
  }

  @Test
  void describesEverySettingForIdes() throws IOException {
    var files =
        new PathMatchingResourcePatternResolver()
            .getResources("classpath*:META-INF/spring-configuration-metadata.json");
    List<String> described = new ArrayList<>();
    for (var file : files) {
      String json = file.getContentAsString(StandardCharsets.UTF_8);
      if (json.contains("muster.url")) {
        for (Object each :
            (List<?>) JsonParserFactory.getJsonParser().parseMap(json).get("properties")) {
          Map<?, ?> setting = (Map<?, ?>) each;
          assertThat(setting.get("description")).as("%s", setting).isNotNull();
          described.add("`" + setting.get("name") + "`");
        }
      }
    }
    assertThat(described).contains("`muster.url`", "`muster.registration.ttl`");
    assertThat(Files.readString(Path.of("../../../docs/guides/spring-boot.md")))
        .contains(described);
  }
}
