package dev.muster.discovery.history;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.discovery.catalog.TrafficCounts;
import dev.muster.discovery.history.ServiceRecord.ServiceSample;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * When and why a service has lost its last serving instance, as its history tells. What happens to
 * the instances afterwards, such as their removal or a failed replacement, changes neither.
 *
 * @param losses the entry that took the last serving instance out, and the later ones of that sort
 */
public record Outage(long sinceMillis, List<HistoryEntry> losses) {
  /** Keyed by the identity of a record's node, so that a scan decodes only the changed records. */
  private static final Cache<Node, Optional<Outage>> RECORDED =
      Caffeine.newBuilder().executor(Runnable::run).weakKeys().maximumSize(1 << 12).build();

  /** Returns a service's outage, or null if it serves, never has, or the leader has yet to say. */
  public static @Nullable Outage find(State state, Path service) {
    Node node = ServiceRecord.findNode(state, service);
    if (node == null || !TrafficCounts.of(state.tree().find(service)).isDown()) {
      return null;
    }
    return RECORDED.get(node, _ -> Optional.ofNullable(read(state, service))).orElse(null);
  }

  private static @Nullable Outage read(State state, Path service) {
    ServiceRecord record = ServiceRecord.of(state, service);
    Outage outage = of(record.entries(), record.samples());
    Long lostMillis = ServiceRecord.conditionOf(state, service).lostMillis();
    return outage == null || lostMillis == null ? outage : new Outage(lostMillis, outage.losses);
  }

  /**
   * Finds the outage at the end of a history. The samples say in which batch it began, and the last
   * loss up to that batch is its cause.
   */
  static @Nullable Outage of(List<HistoryEntry> entries, List<ServiceSample> samples) {
    List<ServiceSample> down =
        samples.reversed().stream().takeWhile(sample -> sample.serving() == 0).toList();
    // An instance may have served between two samples.
    long servedMillis =
        entries.stream()
            .filter(HistoryEntry::beginsServing)
            .mapToLong(HistoryEntry::untilMillis)
            .max()
            .orElse(Long.MIN_VALUE);
    List<HistoryEntry> losses =
        entries.stream()
            .filter(entry -> entry.isLoss() && entry.untilMillis() >= servedMillis)
            .toList();
    if (down.isEmpty() || losses.isEmpty()) {
      return null;
    }
    long batchMillis = Math.max(down.getLast().atMillis(), losses.getFirst().atMillis());
    int cause = 0;
    long sinceMillis = Long.MIN_VALUE;
    for (int i = 0; i < losses.size(); i++) {
      long millis = Math.min(losses.get(i).untilMillis(), batchMillis);
      if (losses.get(i).atMillis() <= batchMillis && millis >= sinceMillis) {
        cause = i;
        sinceMillis = millis;
      }
    }
    return new Outage(sinceMillis, losses.subList(cause, losses.size()));
  }

  /**
   * Returns the entry that explains the outage now. That is the first loss, unless it is an
   * operator's action that has since been undone without bringing the service back.
   */
  public HistoryEntry cause(TrafficCounts now) {
    return losses.stream()
        .filter(loss -> now.instances() == 0 || lasts(loss, now))
        .findFirst()
        .orElse(losses.getLast());
  }

  private static boolean lasts(HistoryEntry loss, TrafficCounts now) {
    return switch (loss.cause()) {
      case "maintenance" -> now.maintenance() > 0;
      case "drained" -> now.drained() > 0;
      case "weight", "offline" -> now.instances() > now.drained() + now.unhealthy();
      default -> true;
    };
  }
}
