package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import javax.management.StandardMBean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Registers MBeans under the names that Kafka's consumer uses. */
@Isolated
class KafkaTopicsTest {
  private static final String IMAGE_CODE = "org.graalvm.nativeimage.imagecode";

  private final MBeanServer server = MBeanServerFactory.createMBeanServer();

  @AfterEach
  void release() {
    MBeanServerFactory.releaseMBeanServer(server);
    System.clearProperty(IMAGE_CODE);
  }

  private ObjectName register(String tags) throws JMException {
    var name = new ObjectName("kafka.consumer:type=consumer-fetch-manager-metrics," + tags);
    server.registerMBean(new StandardMBean((Runnable) () -> {}, Runnable.class), name);
    return name;
  }

  @Test
  void followsTheAssignment() throws JMException {
    register("client-id=a,topic=orders");
    ObjectName first = register("client-id=a,topic=orders,partition=2");
    ObjectName second = register("client-id=b,topic=orders,partition=11");
    assertEquals(List.of("topic:*=0", "topic:orders=11"), KafkaTopics.entries());
    server.unregisterMBean(first);
    server.unregisterMBean(second);
    assertEquals(List.of("topic:*=0"), KafkaTopics.entries());
  }

  @Test
  void bothSpellingsAreOneTopic() throws JMException {
    register("client-id=a,topic=shop.orders,partition=0");
    register("client-id=a,topic=shop_orders,partition=0");
    assertEquals(List.of("topic:*=0", "topic:shop_orders=0"), KafkaTopics.entries());
  }

  @Test
  void skipsKafkaStreams() throws JMException {
    register("client-id=cart-9f-StreamThread-1-consumer,topic=orders,partition=0");
    register("client-id=cart-9f-StreamThread-1-restore-consumer,topic=log,partition=0");
    register("client-id=cart-9f-StateUpdater-1-restore-consumer,topic=log,partition=0");
    register("client-id=cart-9f-global-consumer,topic=prices,partition=0");
    assertEquals(List.of("topic:*=0"), KafkaTopics.entries());
  }

  @Test
  void theListAndItsNamesAreBounded() throws JMException {
    for (int i = 10; i < 30; i++) {
      register("client-id=a,partition=0,topic=" + i + "x".repeat(240));
    }
    List<String> entries = KafkaTopics.entries();
    assertEquals("topic:*=4", entries.get(0));
    assertEquals(List.of("topic:25" + "x".repeat(98) + "=0"), entries.subList(16, entries.size()));
  }

  @Test
  void aNativeImageDoesNotClaimToHaveLooked() {
    System.setProperty(IMAGE_CODE, "runtime");
    assertEquals(List.of(), KafkaTopics.entries());
  }
}
