package dev.muster.cluster;

import dev.muster.cluster.history.Sighting;
import dev.muster.cluster.history.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the grants and fenced writes of a {@link Contention} run. Tokens are revisions, so grants,
 * releases and writes can all be compared in log order.
 */
final class ContentionJudge {
  /** Separates resource, token and sequence number in the value of a fenced write. */
  static final String SEPARATOR = "~";

  /** The delay that is tolerated on a busy machine for steps that should be immediate. */
  static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final List<String> ORDER = List.of("gone", "left", "queued");

  private final Map<String, Integer> capacities;
  private final List<Acquisition> acquisitions;
  private final List<Trouble> troubles;
  private final Map<String, Map<Long, Long>> ends = new HashMap<>();

  /** When each session's latest release event arrived. */
  private final Map<String, Long> lastGoneNanos = new HashMap<>();

  ContentionJudge(
      Map<String, Integer> capacities, List<Acquisition> acquisitions, List<Trouble> troubles) {
    this.capacities = capacities;
    this.acquisitions = acquisitions;
    this.troubles = troubles;
  }

  /**
   * An event of a lock, an election or a semaphore.
   *
   * @param type the event type in the stream
   * @param token the fencing token, or -1 for a waiter
   * @param heardNanos when the event arrived, by {@link System#nanoTime}
   */
  record Happening(
      String type, String session, int permits, long token, long revision, long heardNanos) {}

  /** A holder that stopped renewing its session. */
  record Death(String session, long silentNanos) {}

  /** The time from the injection of a fault until the cluster recovered. */
  record Trouble(long struckNanos, long wholeNanos) {
    long within(long fromNanos, long toNanos) {
      return Math.max(0, Math.min(toNanos, wholeNanos) - Math.max(fromNanos, struckNanos));
    }
  }

  /** A grant as the contender saw it. */
  record Acquisition(
      String resource, String session, long token, long askedNanos, long toldNanos) {}

  /**
   * Returns the value of a fenced write. It has no slash, because it is also put in a content type.
   */
  static String value(String resource, long token, long number) {
    return resource.replace('/', '.') + SEPARATOR + token + SEPARATOR + number;
  }

  /** Replays one resource's events and returns the violations. */
  List<String> grants(String resource, List<Happening> events) {
    return new Replay(resource).run(events);
  }

  /**
   * Reports crashed holders that kept a resource beyond their TTL. Call it after {@link #grants}.
   *
   * <p>Outages are not counted. After one, a second TTL is allowed, because a new leader restarts
   * all leases.
   */
  List<String> deaths(List<Death> deaths, Duration ttl) {
    List<String> violations = new ArrayList<>();
    for (Death death : deaths) {
      Long gone = lastGoneNanos.get(death.session());
      if (gone == null) {
        violations.add(death + ": its resources were never released");
        continue;
      }
      long calm = calmNanos(death.silentNanos(), gone);
      boolean troubled = calm < gone - death.silentNanos();
      if (calm > ttl.multipliedBy(troubled ? 2 : 1).plus(PATIENCE).toNanos()) {
        violations.add(death + " blocked others for " + Duration.ofNanos(calm));
      }
    }
    return violations;
  }

  private long calmNanos(long fromNanos, long toNanos) {
    long troubled = troubles.stream().mapToLong(each -> each.within(fromNanos, toNanos)).sum();
    return toNanos - fromNanos - troubled;
  }

  /**
   * Reports fenced writes that were applied with an invalid token. Call it after {@link #grants}.
   */
  List<String> writes(List<Watcher> watchers) {
    List<String> violations = new ArrayList<>();
    for (Watcher watcher : watchers) {
      for (Sighting sighting : watcher.seen()) {
        String value = sighting.value();
        if (value == null || !value.contains(SEPARATOR)) {
          continue;
        }
        String[] parts = value.split(SEPARATOR, -1);
        long token = Long.parseLong(parts[1]);
        Long end = ends.getOrDefault(parts[0].replaceFirst("\\.", "/"), Map.of()).get(token);
        if (end == null) {
          violations.add(value + " was written with a token that was never granted");
        } else if (sighting.revision() <= token || sighting.revision() >= end) {
          violations.add(
              "%s landed at revision %d; its token was valid from %d to %d"
                  .formatted(value, sighting.revision(), token, end));
        }
      }
    }
    return violations;
  }

  /** Replays one resource's events in order. */
  private final class Replay {
    private final String resource;
    private final List<String> violations = new ArrayList<>();
    private final Map<String, Happening> holders = new LinkedHashMap<>();
    private final Map<String, Long> queued = new LinkedHashMap<>();
    private final Map<String, Long> leftNow = new HashMap<>();
    private final Map<Long, Long> ended = new HashMap<>();
    private long revision;
    private long lastToken;
    private Happening lastEnd;

    Replay(String resource) {
      this.resource = resource;
    }

    List<String> run(List<Happening> events) {
      List<Happening> inOrder = new ArrayList<>(events);
      // A revision is atomic, so apply its releases before its grants.
      inOrder.sort(
          Comparator.comparingLong(Happening::revision)
              .thenComparingInt(
                  event ->
                      ORDER.contains(event.type()) ? ORDER.indexOf(event.type()) : ORDER.size()));
      for (Happening event : inOrder) {
        if (event.revision() > revision) {
          leftNow.clear();
          revision = event.revision();
        }
        switch (event.type()) {
          case "queued" -> queue(event);
          case "left" -> leave(event);
          case "granted", "elected" -> grant(event);
          case "gone" -> end(event);
          case "proclaimed", "settings" -> {}
          default -> wrong(event, "has an unknown type");
        }
      }
      checkOrderInTime();
      return violations;
    }

    private void queue(Happening event) {
      if (queued.put(event.session(), event.revision()) != null) {
        wrong(event, "waits twice");
      }
    }

    private void leave(Happening event) {
      Long since = queued.remove(event.session());
      if (since == null) {
        wrong(event, "did not wait");
      } else {
        leftNow.put(event.session(), since);
      }
    }

    private void grant(Happening event) {
      if (event.token() != event.revision()) {
        wrong(event, "has a token that is not its revision");
      }
      if (event.token() <= lastToken) {
        wrong(event, "follows token " + lastToken);
      }
      lastToken = event.token();
      ended.put(event.token(), Long.MAX_VALUE);
      if (holders.put(event.session(), event) != null) {
        wrong(event, "is granted twice");
      }
      long taken = holders.values().stream().mapToLong(Happening::permits).sum();
      if (taken > capacities.get(resource)) {
        wrong(
            event, "exceeds the capacity with " + taken + " permits, held by " + holders.keySet());
      }
      long since = leftNow.getOrDefault(event.session(), event.revision());
      checkSuccession(event, since);
      queued.forEach(
          (session, other) -> {
            if (other < since) {
              wrong(event, "overtakes " + session + ", which has waited since " + other);
            }
          });
    }

    /**
     * Checks that a waiting candidate is elected promptly after the previous leader's term ends.
     */
    private void checkSuccession(Happening event, long since) {
      if (event.type().equals("elected") && lastEnd != null && since < lastEnd.revision()) {
        long calm = calmNanos(lastEnd.heardNanos(), event.heardNanos());
        if (calm > PATIENCE.toNanos()) {
          wrong(event, "had to wait for " + Duration.ofNanos(calm) + " without a leader");
        }
      }
    }

    private void end(Happening event) {
      lastEnd = event;
      lastGoneNanos.merge(event.session(), event.heardNanos(), Math::max);
      Happening held = holders.remove(event.session());
      if (held == null || held.token() != event.token()) {
        wrong(event, "did not hold it with this token");
      }
      ended.put(event.token(), event.revision());
    }

    /** Checks that a claim sent after another one was granted gets a higher token. */
    private void checkOrderInTime() {
      ends.put(resource, ended);
      List<Acquisition> mine =
          acquisitions.stream().filter(each -> each.resource().equals(resource)).toList();
      for (Acquisition each : mine) {
        if (!ended.containsKey(each.token())) {
          violations.add(each + ": a token that was never granted");
        }
      }
      List<Acquisition> byTelling = new ArrayList<>(mine);
      byTelling.sort((one, other) -> Long.compare(one.toldNanos(), other.toldNanos()));
      List<Acquisition> byAsking = new ArrayList<>(mine);
      byAsking.sort((one, other) -> Long.compare(one.askedNanos(), other.askedNanos()));
      int told = 0;
      Acquisition newest = null;
      for (Acquisition asking : byAsking) {
        while (told < byTelling.size() && byTelling.get(told).toldNanos() < asking.askedNanos()) {
          Acquisition before = byTelling.get(told++);
          newest = newest == null || before.token() > newest.token() ? before : newest;
        }
        if (newest != null && asking.token() <= newest.token()) {
          violations.add(asking + " was requested after " + newest + " was granted");
        }
      }
    }

    private void wrong(Happening event, String what) {
      violations.add(resource + ": " + event + " " + what);
    }
  }
}
