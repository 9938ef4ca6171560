package dev.muster.client.internal.transport;

import dev.muster.client.internal.concurrent.Timer;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;

/**
 * Orders the servers for a request. The last one that responded is preferred for a while. The
 * others follow in random order, so that a failed server's clients spread evenly. A server that
 * sent Retry-After is skipped for calls of the same category. Thread-safe.
 */
public final class ServerSelector {
  public static final long STICKY_MILLIS = 15 * 60_000;

  /** How long the client stays with a cut-off server after it has found no better one. */
  static final long SEARCH_PAUSE_MILLIS = 5_000;

  /** How long a server that has failed or is stopping comes last. */
  private static final long AVOID_MILLIS = 10_000;

  private final List<URI> servers;
  private final long[] avoidedUntilMillis;
  private final Map<Call.Category, long[]> notBeforeMillis = new EnumMap<>(Call.Category.class);
  private final Timer timer;
  private final RandomGenerator random;
  private int preferred;
  private long preferredUntilMillis;
  private long nextSearchMillis;

  public ServerSelector(List<URI> servers, Timer timer, RandomGenerator random) {
    this.servers = List.copyOf(servers);
    this.avoidedUntilMillis = new long[servers.size()];
    Arrays.fill(avoidedUntilMillis, timer.nowMillis());
    this.timer = timer;
    this.random = random;
    this.nextSearchMillis = timer.nowMillis();
    for (Call.Category category : Call.Category.values()) {
      long[] now = new long[servers.size()];
      Arrays.fill(now, timer.nowMillis());
      notBeforeMillis.put(category, now);
    }
    prefer(random.nextInt(servers.size()));
  }

  /** Returns the earliest retry time of each server. */
  private long[] notBefore(Call.Category category) {
    return Objects.requireNonNull(notBeforeMillis.get(category));
  }

  private void prefer(int server) {
    preferred = server;
    preferredUntilMillis = timer.nowMillis() + STICKY_MILLIS;
  }

  /** Returns the servers that may be tried now, starting with the preferred one. */
  public synchronized List<URI> order(Call.Category category) {
    long now = timer.nowMillis();
    if (now - preferredUntilMillis > 0) {
      prefer(random.nextInt(servers.size()));
    }
    List<Integer> indexes = others();
    indexes.add(0, preferred);
    if (!category.isUrgent()) { // Heartbeats are rare, and a delay could expire the lease.
      long[] notBefore = notBefore(category);
      indexes.removeIf(i -> notBefore[i] - now > 0);
    }
    return indexes.stream().map(servers::get).toList();
  }

  private List<Integer> others() {
    List<Integer> indexes = new ArrayList<>();
    for (int i = 0; i < servers.size(); i++) {
      if (i != preferred) {
        indexes.add(random.nextInt(indexes.size() + 1), i); // Inside-out Fisher-Yates shuffle.
      }
    }
    long now = timer.nowMillis();
    indexes.sort(Comparator.comparingLong(i -> Math.max(0, avoidedUntilMillis[i] - now)));
    return indexes;
  }

  /** Moves all calls from this server to the same other one. */
  synchronized void avoid(URI server) {
    int index = servers.indexOf(server);
    avoidedUntilMillis[index] = timer.nowMillis() + AVOID_MILLIS;
    if (index == preferred) {
      others().stream().findFirst().ifPresent(this::prefer);
    }
  }

  /** Prefers a server that has just responded. */
  public synchronized void markResponsive(URI server) {
    int index = servers.indexOf(server);
    avoidedUntilMillis[index] = timer.nowMillis();
    if (index != preferred) {
      prefer(index);
    }
  }

  /** Returns whether a read should try the other servers when one says that it is cut off. */
  public synchronized boolean shouldSearch() {
    return timer.nowMillis() - nextSearchMillis >= 0;
  }

  /**
   * Records that every server was cut off or unreachable, so that not every read tries them all.
   */
  public synchronized void pauseSearch() {
    nextSearchMillis = timer.nowMillis() + SEARCH_PAUSE_MILLIS;
  }

  /** Records a server's Retry-After for one category of call. */
  public synchronized void notBefore(URI server, Call.Category category, long delayMillis) {
    notBefore(category)[servers.indexOf(server)] = timer.nowMillis() + delayMillis;
  }

  /** Returns how long until any server accepts this category of call, or 0 if one does now. */
  public synchronized long pauseMillis(Call.Category category) {
    long now = timer.nowMillis();
    long pause = Long.MAX_VALUE;
    for (long notBefore : notBefore(category)) {
      pause = Math.min(pause, Math.max(0, notBefore - now));
    }
    return pause;
  }

  @Override
  public String toString() {
    return servers.toString();
  }
}
