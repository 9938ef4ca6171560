package dev.muster.bridge.migration;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a namespace's migration, with one page of its services.
 *
 * @param registryConsumers the clients that read all services at once, as Eureka's do
 */
public record Migration(
    MigrationTotals totals,
    List<MigratingService> services,
    @Nullable String next,
    List<ConsumerGroup> registryConsumers,
    int registryConsumersTotal,
    int notKept,
    Set<String> silentNodes) {

  /** Covers the whole namespace. A service has moved when none of its instances is a copy. */
  public record MigrationTotals(
      int services, int servicesMoved, int onMuster, int onlyRemote, int consumers) {}

  /**
   * One service's instances and consumers.
   *
   * @param onlyRemote the copies that bridges have imported, which {@code bridges} counts by name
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
   * @param client the name or address of one of them
   * @param service null if unknown, in which case only clients of that name are grouped
   */
  public record ConsumerGroup(
      String client,
      @Nullable String service,
      String protocol,
      @Nullable String library,
      int clients,
      long heardSecondsAgo) {}
}
