package dev.muster.till;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.shop.Fixture;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.zone.ZoneRulesException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;

/** Tests which beans a change touches, and that reports and the cache agree with the beans. */
class BeansIT extends Fixture {
  @Test
  void touchesOnlyAffectedBeansAndOpensNothingForATrial() throws Exception {
    operator.put("shop.yml", "till.cashiers: [ann, bob]");
    Till till = start(Till.application()).getBean(Till.class);
    Till.Pool inTransaction = (Till.Pool) ((ScopedObject) till.pool).getTargetObject();
    var reader = till.properties.getCashiers().iterator();
    assertThat(reader.next()).isEqualTo("ann");
    Till.OPENED_POOLS.clear();

    publish("till.cashiers: [ann, bob]\nlogging.level.com.acme: debug", "applied");
    assertThat(till.properties.initializations).hasValue(1);
    publish("till.cashiers: [eve]", "applied");
    assertThat(till.properties.initializations).hasValue(2);
    assertThat(reader.next()).isEqualTo("bob");
    publish("pool.size: 2\ntill.lanes: 0", "failed");
    assertThat(inTransaction.size()).isEqualTo(1);

    publish("pool.size: 3", "applied");
    assertThat(Till.OPENED_POOLS).containsExactly(3);
    assertThatThrownBy(inTransaction::size).hasMessageContaining("closed");
  }

  @Test
  void aReaderInRefreshScopeSeesOneVersion() throws Exception {
    operator.put("shop.yml", "till: {low: 0, high: 1}");
    Till till = start(Till.application()).getBean(Till.class);
    AtomicBoolean isDone = new AtomicBoolean();
    var reads =
        CompletableFuture.runAsync(() -> {
          while (!isDone.get()) {
            List<Integer> bounds = till.range.bounds();
            assertThat(bounds.get(1)).isEqualTo(bounds.get(0) + 1);
          }
        });
    try {
      for (int low = 10; low <= 50; low += 10) {
        publish("till: {low: %d, high: %d}".formatted(low, low + 1), "applied");
      }
      publish("till: {low: 9, high: 8}", "failed");
    } finally {
      isDone.set(true);
    }
    reads.join();
    assertThat(till.range.bounds()).containsExactly(50, 51);
  }

  @Test
  void restartsOnTheCacheAfterARejection() throws Exception {
    operator.put("shop.yml", "till.lanes: 2");
    try (var first = start(Till.application())) {
      operator.awaitReport("shop.yml", "applied");
      publish("till.lanes: many", "failed");
      assertThat(first.getBean(TillProperties.class).getLanes()).isEqualTo(2);
    }
    var second = start(Till.application(), "muster.instance-id=second");
    assertThat(second.getBean(TillProperties.class).getLanes()).isEqualTo(2);
    eventually(() -> assertThat(resultOf("second")).containsExactly("failed"));
    publish("till.lanes: 3", "applied");
  }

  @Test
  void aCopiedValueNeedsARestartAndTheCacheKeepsAVersionThatStarted() throws Exception {
    operator.put("shop.yml", "till.zone: Europe/Paris");
    try (var first = start(Till.application())) {
      publish("till: {zone: Europe/Paris, lanes: 2}", "applied");
      assertThat(first.getBean(Till.Receipts.class).lanes()).isEqualTo(2);
      publish("till.zone: Europe/Pariss", "needs-restart");
    }
    assertThatThrownBy(() -> start(Till.application()))
        .hasRootCauseInstanceOf(ZoneRulesException.class);
    operator.awaitReport("shop.yml", "failed");
    try (var third = start(Till.application(), "muster.instance-id=third")) {
      assertThat(third.getBean(Till.Receipts.class).zone).hasToString("Europe/Paris");
      eventually(() -> assertThat(resultOf("third")).containsExactly("needs-restart"));
      publish("till.zone: Europe/Rome", "needs-restart");
    }

    // During an outage, a restart puts the version to use that was waiting for it.
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      var offline =
          start(Till.application(), "muster.url=http://127.0.0.1:" + silent.getLocalPort());
      assertThat(offline.getBean(Till.Receipts.class).zone).hasToString("Europe/Rome");
    }
  }

  @Test
  void validatesBeansThatAreNotCreatedYet() throws Exception {
    operator.put("shop.yml", "lazy.seats: many");
    var context = start(Till.application(Seats.class), "spring.main.lazy-initialization=true");
    operator.awaitReport("shop.yml", "failed");
    publish("lazy.seats: many\nother: 1", "failed");
    publish("lazy.seats: 2", "applied");
    publish("lazy.seats: 2\ntill.lanes: 0", "failed");
    publish("lazy.seats: few", "failed");
    assertThat(context.getBean(Seats.class).count).isEqualTo(2);
    publish("lazy.seats: 3", "needs-restart");
  }

  static class Seats {
    @Value("${lazy.seats}")
    int count;
  }

  @Test
  void reportsAStartThatDiesInARunnerAsFailed() throws Exception {
    operator.put("shop.yml", "till.lanes: 2");
    assertThatThrownBy(() -> start(Till.application(Dying.class)))
        .isInstanceOf(IllegalStateException.class);
    operator.awaitReport("shop.yml", "failed");
  }

  static class Dying implements ApplicationRunner {
    @Override
    public void run(ApplicationArguments arguments) {
      throw new IllegalStateException("The migration failed");
    }
  }

  private List<Object> resultOf(String instance) {
    return ((List<?>) operator.get("/reports/shop.yml").get("reports"))
        .stream()
            .map(report -> (Map<?, ?>) report)
            .filter(report -> report.get("client").equals("shop@" + instance))
            .<Object>map(report -> report.get("result"))
            .toList();
  }
}
