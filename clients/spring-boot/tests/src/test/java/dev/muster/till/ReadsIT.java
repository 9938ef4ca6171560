package dev.muster.till;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.shop.Fixture;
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
import org.springframework.core.env.Environment;

/** Tests the reports on keys that are read outside of properties beans, or are overridden. */
class ReadsIT extends Fixture {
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
