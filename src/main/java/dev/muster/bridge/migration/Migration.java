package dev.muster.bridge.migration;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a namespace's migration to Muster, with one page of its services.
 *
 * @param next the cursor of the next page, or null on the last page
 * @param registryConsumers the clients that read all services at once, as Eureka's clients do
 * @param notKept the number of requests that the nodes did not track, because a limit was reached
 * @param silentNodes the nodes whose consumers are missing from the report
 */
public record Migration(
    MigrationTotals totals,
    List<MigratingService> services,
    @Nullable String next,
    List<ConsumerGroup> registryConsumers,
    int registryConsumersTotal,
    int notKept,
    Set<String> silentNodes) {

  /**
   * The counts for the whole namespace, whatever the page and the search. A service has moved when
   * none of its instances is a copy.
   */
  public record MigrationTotals(
      int services, int servicesMoved, int onMuster, int onlyRemote, int consumers) {}

  /**
   * The instances and consumers of one service.
   *
   * @param onMuster the number of instances that registered with Muster
   * @param onlyRemote the number of instances that bridges have imported
   * @param bridges the number of imported instances by the name of their bridge
   */
  public record MigratingService(
      String name,
      int onMuster,
      int onlyRemote,
      Map<String, Integer> bridges,
      List<ProviderGroup> providers,
      List<ConsumerGroup> consumers,
      int consumersTotal) {}

  /** The instances that registered through the same protocol and library. */
  public record ProviderGroup(@Nullable String protocol, @Nullable String library, int instances) {}

  /**
   * The consumers that belong to the same service and use the same protocol and library.
   *
   * @param client the name or address of one of the consumers
   * @param service the service that the consumers belong to. If it is unknown, it is null, and the
   *     group has only consumers with the same {@code client}.
   * @param heardSecondsAgo how long ago any of the consumers was last heard from
   */
  public record ConsumerGroup(
      String client,
      @Nullable String service,
      String protocol,
      @Nullable String library,
      int clients,
      long heardSecondsAgo) {}
}
