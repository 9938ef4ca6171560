package dev.muster.till;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.shop.Fixture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.Environment;

/** Tests the reports on keys that are read outside of properties beans, or are overridden. */
class ReadsIT extends Fixture {
  private static Environment sharedEnvironment;

  static class Reader implements ApplicationRunner {
    private final Environment environment;
    final Map<String, String> kept = new ConcurrentHashMap<>();

    Reader(Environment environment) {
      this.environment = environment;
      read("followed");
      read("later");
    }

    final void read(String key) {
      kept.put(key, environment.getProperty(key, ""));
    }

    @Override
    public void run(ApplicationArguments arguments) {
      read("runner");
    }

    @EventListener(ApplicationReadyEvent.class)
    void onReady() {
      read("ready");
    }

    @EventListener(EnvironmentChangeEvent.class)
    void onChange() {
      read("followed");
    }
  }

  private Map<?, ?> report(String yaml) throws InterruptedException {
    return operator.put("shop.yml", yaml).awaitReportOf("shop@one", "shop.yml");
  }

  @Test
  void aKeyThatStartupHasReadNeedsARestartUntilItsReaderReadsItAgain() throws Exception {
    LoggingSystem.get(getClass().getClassLoader())
        .cleanUp(); // Else it keeps an earlier test's setup.
    Reader reader =
        start(
                Till.application(Reader.class),
                "muster.instance-id=one",
                "logging.config=classpath:team-logback-spring.xml")
            .getBean(Reader.class);
    for (String key : List.of("audit.team", "runner", "ready", "later")) {
      Map<?, ?> report = report(key + ": b");
      assertThat(report.get("result")).as(key).isEqualTo("needs-restart");
      assertThat(report.get("restartKeys")).isEqualTo(List.of(key));
    }
    reader.read("later");
    operator.awaitReport("shop.yml", "applied");

    assertThat(report("{later: b, followed: b}").get("result")).isEqualTo("applied");
    assertThat(reader.kept).containsEntry("followed", "b");
  }

  @Test
  void namesUnreadKeysUntilTheyAreRead() throws Exception {
    operator.put("shop.yml", "till.lanes: 1");
    var context = start(Till.application(), "muster.instance-id=one");
    Map<?, ?> report =
        report(
            """
            till: {lanes: '${count}', Timeout: 2, labels.New_Key: a, cashiers: [ann], printer.widht: 3}
            till.till.zone: UTC
            logging.level.com.Acme: info
            count: 2
            overtime: 1
            """);
    assertThat(report.get("result")).isEqualTo("applied");
    var misspelt = Map.of("key", "till.printer.widht", "similar", "till.printer.width");
    var misplaced = Map.of("key", "till.till.zone", "similar", "till.zone");
    assertThat(report.get("unreadKeys"))
        .isEqualTo(List.of(Map.of("key", "overtime"), misspelt, misplaced));

    assertThat(context.getEnvironment().getProperty("overtime")).isEqualTo("1");
    eventually(() ->
        assertThat(operator.awaitReportOf("shop@one", "shop.yml").get("unreadKeys"))
            .isEqualTo(List.of(misspelt, misplaced)));
  }

  @Test
  void aWithdrawnValueNeedsARestartIfAStartOrAnInitializerHasUsedIt() throws Exception {
    operator.put("shop.yml", "other: 1").put("shop-default.yml", "till.zone: Asia/Tokyo");
    var context = start(Till.application(), "muster.instance-id=one");
    assertThat(context.getBean(Till.Receipts.class).zone).hasToString("Asia/Tokyo");
    operator.delete("shop-default.yml").awaitReport("shop.yml", "needs-restart");

    assertThat(report("{child: a, constant: b}").get("restartKeys"))
        .isEqualTo(List.of("till.zone"));
    try (var child = new GenericApplicationContext(context)) {
      child.registerBean(String.class, () -> child.getEnvironment().getProperty("child"));
      child.refresh();
      sharedEnvironment = context.getEnvironment();
      assertThat(child.getBean(String.class) + Constants.VALUE).isEqualTo("ab");
      assertThat(report("other: 2").get("restartKeys"))
          .isEqualTo(List.of("child", "constant", "till.zone"));
    }
  }

  private static class Constants {
    static final String VALUE = sharedEnvironment.getProperty("constant");
  }

  @Test
  void keysThatSelectDocumentsAreNeitherOverriddenNorUnread() throws Exception {
    String document = "spring.config.activate.on-profile: docker\ntill.lanes: ";
    Path local = Files.writeString(directory.resolve("local.yml"), document + 4);
    start(
        Till.application(),
        "muster.instance-id=one",
        "spring.profiles.active=docker",
        "spring.config.import=muster:,file:" + local);
    Map<?, ?> report = report(document + 2 + "\nspring.config.import: optional:shared.yml");
    assertThat(report.get("overriddenKeys")).isEqualTo(List.of("till.lanes"));
    assertThat((List<?>) report.get("unreadKeys")).isNullOrEmpty();
  }

  @Test
  void aReportIsAboutTheChangesOwnKeys() throws Exception {
    start(Till.application(), "muster.instance-id=one", "till.lanes=4", "till.cashiers=eve");
    Map<?, ?> report = report("till: {lanes: 2, cashiers: [ann]}");
    assertThat(report.get("result")).isEqualTo("overridden");
    assertThat(report.get("overriddenKeys")).isEqualTo(List.of("till.cashiers[0]", "till.lanes"));

    publish("till: {lanes: 2, zone: Asia/Tokyo}", "needs-restart");
    operator.canary("shop.yml", "{till: {lanes: 2, zone: Asia/Tokyo}, other: 1}");
    assertThat(operator.awaitReportOf("shop@one", "shop.yml").get("result")).isEqualTo("applied");
  }
}
