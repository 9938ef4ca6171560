package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.internal.concurrent.SystemTimer;
import dev.muster.client.internal.concurrent.Timer;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Runs an application that watches everything it can, against this server and the last release. */
class ManyWatchesIT {
  private static final int SERVICES = 40;
  private static final int ITEMS = 20;

  private final Map<String, String> seen = new ConcurrentHashMap<>();
  private final Deque<AutoCloseable> toClose = new ArrayDeque<>();

  @TempDir private Path directory;
  private Operator operator;
  private Muster provider;
  private DelayingProxy proxy;

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : toClose) {
      each.close();
    }
  }

  @Test
  void needsTwoConnections() throws Exception {
    start(new MusterNode(directory));
    followsEveryKindOfChange();
    Await.until("at most two connections remain", () -> proxy.connections() <= 2);

    CountDownLatch finish = new CountDownLatch(1);
    Muster slow = client(operator.uri());
    slow.watchEffective(
        EffectiveQuery.ofApp("application"),
        config -> seen.put("slow lanes", config.properties().get("lanes").value()));
    slow.watch(
        "service-1",
        Selection.passing(),
        instances -> {
          seen.put("slow", Integer.toString(instances.instances().size()));
          if (instances.instances().isEmpty()) {
            assertDoesNotThrow(() -> finish.await());
          }
        });
    awaitSeen("slow", "1");
    assertFalse(provider.drain("service-1", "a", Duration.ZERO));
    awaitSeen("slow", "0");
    operator.put("application.yaml", "lanes: 4");
    awaitSeen("slow lanes", "4"); // The busy listener does not hold up the other watch.
    assertFalse(provider.drain("service-1", "a", Duration.ofSeconds(1)));
    finish.countDown();
    assertTrue(provider.drain("service-1", "a", Duration.ofSeconds(30)));
  }

  @Test
  @EnabledIfSystemProperty(named = "muster.release.jar", matches = ".+")
  void worksWithTheLastRelease() throws Exception {
    start(new MusterNode(directory).withJar(Path.of(System.getProperty("muster.release.jar"))));
    followsEveryKindOfChange();
  }

  private void start(MusterNode node) throws Exception {
    toClose.push(node::close);
    operator =
        new Operator(node.start().uri(), "shop")
            .createNamespace()
            .put("application.yaml", "lanes: 1");
    for (int i = 0; i < ITEMS; i++) {
      operator.put("item-" + i, "1");
    }
    provider = client(node.uri());
    proxy = new DelayingProxy(node.uri(), 0);
    toClose.push(proxy);
  }

  private void followsEveryKindOfChange() throws Exception {
    Muster application =
        Muster.builder()
            .server(proxy.uri())
            .namespace("shop")
            .with(patientTimer(), new Random(1))
            .build();
    toClose.push(application);
    application.register("till", Instance.of("till-1", "127.0.0.1", 80));
    application.watchEffective(
        EffectiveQuery.ofApp("application"),
        config -> {
          String lanes = config.properties().get("lanes").value();
          if (lanes.equals("0")) {
            throw new ConfigRejectedException("no lanes");
          }
          seen.put("lanes", lanes);
        });
    for (int i = 0; i < ITEMS; i++) {
      application.listen("item-" + i, item -> seen.put(item.item(), item.text()));
    }
    for (int i = 0; i < SERVICES; i++) {
      String service = "service-" + i;
      application.watch(
          service,
          Selection.passing(),
          instances -> seen.put(service, Integer.toString(instances.instances().size())));
    }
    application.leaderOf(
        "scheduler", leader -> seen.put("leader", Boolean.toString(leader.isPresent())));
    application.watchGroup(
        "workers", group -> seen.put("members", Integer.toString(group.members().size())));
    Await.until("everything has been read", () -> seen.size() == 3 + ITEMS + SERVICES);
    for (int i = 0; i < ITEMS; i++) {
      operator.awaitReport("item-" + i, "applied");
    }

    for (int i = 0; i < SERVICES; i++) {
      provider.register("service-" + i, Instance.of("a", "127.0.0.1", 80));
    }
    operator.put("item-7", "2").put("application.yaml", "lanes: 2");
    Session session = provider.openSession(Duration.ofMinutes(1));
    session.join("workers", "a", "{}");
    session.campaign(
        "scheduler",
        Proclamation.of("a"),
        new CandidateListener() {
          @Override
          public void elected(Held leadership) {}

          @Override
          public void lost() {}
        });
    for (int i = 0; i < SERVICES; i++) {
      awaitSeen("service-" + i, "1");
    }
    awaitSeen("item-7", "2");
    awaitSeen("lanes", "2");
    awaitSeen("members", "1");
    awaitSeen("leader", "true");

    assertTrue(
        operator
            .canary("application.yaml", "lanes: 0")
            .awaitHalt("application.yaml")
            .contains("no lanes"));
    operator.put("application.yaml", "lanes: 3").awaitReport("application.yaml", "applied");
    assertTrue(provider.drain("service-0", "a", Duration.ofSeconds(30)));
    assertEquals("0", seen.get("service-0"));
  }

  /** Returns a real timer with which a slow machine cannot make a request skip its turn. */
  private Timer patientTimer() {
    SystemTimer real = new SystemTimer();
    toClose.push(real);
    return new Timer() {
      @Override
      public long nowMillis() {
        return real.nowMillis();
      }

      @Override
      public Task after(long delayMillis, Runnable task) {
        return real.after(
            delayMillis == Turns.PATIENCE_MILLIS ? 10 * delayMillis : delayMillis, task);
      }
    };
  }

  private void awaitSeen(String key, String value) throws InterruptedException {
    Await.until(key + " is " + value, () -> value.equals(seen.get(key)));
  }

  private Muster client(URI server) {
    Muster client = Muster.builder().server(server).namespace("shop").build();
    toClose.push(client);
    return client;
  }
}
