package dev.muster.discovery.history;

import com.fasterxml.jackson.annotation.JsonValue;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.discovery.catalog.TrafficCounts;
import dev.muster.discovery.history.ServiceRecord.Condition;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Says how a service is doing, from its registered instances and from what it remembers. This is
 * the only place that decides it. The lists, the history and the problems all read the result.
 *
 * @param expected see {@link ExpectedSize}
 * @param missing the crashed instances that have been removed, and for which no other has
 *     registered
 * @param lostMillis when it went down, or null unless it is down and has no instance left
 * @param isDegraded whether the leader has found it degraded, which it may be while it is down
 */
public record ServiceHealth(
    TrafficCounts counts,
    int expected,
    int missing,
    @Nullable Long lostMillis,
    boolean isDegraded) {
  /** Keyed by the identity of a record's node, so that a scan decodes only the changed records. */
  private static final Cache<Node, ExpectedSize> SIZES =
      Caffeine.newBuilder().executor(Runnable::run).weakKeys().maximumSize(1 << 16).build();

  public enum ServiceStatus {
    UP,
    /** At least a third of the expected instances do not serve. */
    IMPAIRED,
    DEGRADED,
    DOWN,
    /** It has no instance, and none has failed. */
    EMPTY;

    @JsonValue
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns the health of the service at a path, which need not exist. */
  public static ServiceHealth of(State state, Path path) {
    Node service = state.tree().find(path);
    Node record = ServiceRecord.findNode(state, path);
    TrafficCounts counts = TrafficCounts.of(service);
    Condition condition = Condition.of(record);
    int expected = counts.serving();
    int missing = 0;
    if (counts.serving() < counts.instances() || condition.hasMissing()) {
      ExpectedSize size =
          record == null
              ? ExpectedSize.NONE_MISSING
              : SIZES.get(record, node -> ServiceRecord.of(state, path).size());
      // The leader rewrites the record when time has changed the size, so one state has one result.
      long writtenMillis = record == null ? 0 : record.stat().modifiedMillis();
      var counted = size.count(service, state, () -> writtenMillis);
      expected = counted.expected();
      int unreplaced = expected - counts.serving() - counts.unhealthy();
      missing = Math.max(0, Math.min(counted.next().missingCount(), unreplaced));
    }
    return new ServiceHealth(
        counts,
        expected,
        missing,
        counts.instances() == 0 ? condition.lostMillis() : null,
        condition.degraded() != null);
  }

  public ServiceStatus status() {
    if (counts.isDown()) {
      return counts.instances() > 0 || lostMillis != null || isDegraded
          ? ServiceStatus.DOWN
          : ServiceStatus.EMPTY;
    }
    if (isDegraded) {
      return ServiceStatus.DEGRADED;
    }
    return 3 * counts.serving() <= 2 * expected ? ServiceStatus.IMPAIRED : ServiceStatus.UP;
  }
}
