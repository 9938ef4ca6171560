package dev.muster.config.application.process;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Remembers the leader's latest {@link Presence}s. They show a crash sooner than a process's record
 * does, which waits for the client's longest pause between retries. Thread-safe.
 */
public final class Contacts {

  /** The default lease, so that a process without an instance is missed as soon as one with it. */
  public static final long SILENCE_MILLIS = 15_000;

  private record Sample(long millis, Presence presence) {}

  private final LongSupplier monotonicMillis;

  /** The newest first. Only the last one is older than the silence. */
  private volatile List<Sample> samples = List.of();

  public Contacts(LongSupplier monotonicMillis) {
    this.monotonicMillis = monotonicMillis;
  }

  /** Adds the result of a collection, and returns it. After a long gap, the older ones are void. */
  public synchronized Presence add(Presence presence) {
    long nowMillis = monotonicMillis.getAsLong();
    List<Sample> kept = new ArrayList<>(List.of(new Sample(nowMillis, presence)));
    for (Sample each : samples) {
      long laterMillis = kept.get(kept.size() - 1).millis;
      if (nowMillis - laterMillis >= SILENCE_MILLIS || laterMillis - each.millis > SILENCE_MILLIS) {
        break;
      }
      kept.add(each);
    }
    samples = List.copyOf(kept);
    return presence;
  }

  /** Returns whether the latest collection has found a process. */
  public boolean isInContact(String namespace, ClientProcess process) {
    List<Sample> all = samples;
    return !all.isEmpty() && has(all.get(0), namespace, process);
  }

  /**
   * Returns whether the latest collection has reached every node and has not found a process. This
   * is false for the clients of other products, which need not keep a poll open.
   */
  public boolean isDisconnected(String namespace, ClientProcess process) {
    List<Sample> all = samples;
    return process.identity().kind() == ProcessRecord.Kind.OWN
        && !all.isEmpty()
        && all.get(0).presence.isComplete()
        && !has(all.get(0), namespace, process);
  }

  /**
   * Returns whether no collection has found a process for {@link #SILENCE_MILLIS}. That proves its
   * silence only if those collections {@linkplain #areComplete are complete}.
   */
  public boolean isMissed(String namespace, ClientProcess process) {
    List<Sample> all = samples;
    return all.size() > 1
        && all.getFirst().millis - all.getLast().millis >= SILENCE_MILLIS
        && recent(all).noneMatch(each -> has(each, namespace, process));
  }

  /** Returns whether every node has responded to every collection for {@link #SILENCE_MILLIS}. */
  public boolean areComplete() {
    List<Sample> all = samples;
    return all.size() > 1 && recent(all).allMatch(each -> each.presence.isComplete());
  }

  private static Stream<Sample> recent(List<Sample> all) {
    return all.subList(0, all.size() - 1).stream();
  }

  private static boolean has(Sample sample, String namespace, ClientProcess process) {
    return sample.presence.isWatching(namespace, process.client())
        || sample.presence.wasHeard(namespace, process.records().get(0));
  }
}
