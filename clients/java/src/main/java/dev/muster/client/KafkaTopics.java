package dev.muster.client;

import dev.muster.client.internal.Log;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;

/**
 * Finds the Kafka topics of which this process holds partitions.
 *
 * <p>Kafka's consumer registers an MBean for each assigned partition, also if no message arrives,
 * and removes it when it loses the partition or closes. Only their names are read, so this needs no
 * class of Kafka's and never calls a consumer.
 */
final class KafkaTopics {
  private static final Logger LOG = new Log(KafkaTopics.class);
  private static final int TOPICS_MAX = 16;

  private KafkaTopics() {}

  /**
   * Returns the entries for {@code Muster-Sources}. There are none if the process cannot look, as
   * in a native image or in a runtime without the module {@code java.management}.
   */
  static List<String> entries() {
    if (System.getProperty("org.graalvm.nativeimage.imagecode") != null) {
      return List.of();
    }
    try {
      SortedMap<String, Integer> held = Jmx.highestPartitions();
      List<String> entries = new ArrayList<>();
      entries.add("topic:*=" + Math.max(0, held.size() - TOPICS_MAX));
      held.entrySet().stream()
          .limit(TOPICS_MAX)
          .forEach(each -> entries.add("topic:" + each.getKey() + "=" + each.getValue()));
      return Collections.unmodifiableList(entries);
    } catch (Exception | LinkageError e) {
      LOG.log(Level.DEBUG, "Cannot read Kafka's MBeans", e);
      return List.of();
    }
  }

  /** A class of its own, so that the outer one loads without {@code java.management}. */
  private static final class Jmx {
    private static final String PARTITIONS =
        "kafka.consumer:type=consumer-fetch-manager-metrics,topic=*,partition=*,*";

    /** Kafka Streams may leave a healthy process without tasks while it copies their state. */
    private static final Pattern STREAMS_CLIENT =
        Pattern.compile("-(StreamThread|StateUpdater)-\\d+-|-global-consumer");

    static SortedMap<String, Integer> highestPartitions() throws MalformedObjectNameException {
      SortedMap<String, Integer> held = new TreeMap<>();
      // Asking for the platform's server would create it in applications that do not use JMX.
      for (MBeanServer server : MBeanServerFactory.findMBeanServer(null)) {
        for (ObjectName name : server.queryNames(new ObjectName(PARTITIONS), null)) {
          String client = Objects.requireNonNullElse(name.getKeyProperty("client-id"), "");
          if (!STREAMS_CLIENT.matcher(client).find()) {
            // Older clients replace the dots, and newer ones register both spellings.
            held.merge(
                SourceSnapshot.headerName(name.getKeyProperty("topic").replace('.', '_')),
                Integer.valueOf(name.getKeyProperty("partition")),
                Math::max);
          }
        }
      }
      return held;
    }
  }
}
