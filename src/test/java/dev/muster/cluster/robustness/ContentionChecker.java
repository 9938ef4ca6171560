package dev.muster.cluster.robustness;

import dev.muster.cluster.history.ObservedValue;
import dev.muster.cluster.history.WatchHistory;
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
final class ContentionChecker {
  /** Separates resource, token and sequence number in the value of a fenced write. */
  static final String SEPARATOR = "~";

  /** The delay that is tolerated on a busy machine for steps that should be immediate. */
  static final Duration TOLERANCE = Duration.ofSeconds(10);

  private static final List<String> EVENT_ORDER_IN_REVISION = List.of("gone", "left", "queued");

  private final Map<String, Integer> capacities;
  private final List<Acquisition> acquisitions;
  private final List<FaultWindow> outages;
  private final Map<String, Map<Long, Long>> endRevisionsByResource = new HashMap<>();

  /** When each session's latest release event arrived. */
  private final Map<String, Long> lastReleaseNanos = new HashMap<>();

  ContentionChecker(
      Map<String, Integer> capacities, List<Acquisition> acquisitions, List<FaultWindow> outages) {
    this.capacities = capacities;
    this.acquisitions = acquisitions;
    this.outages = outages;
  }

  /**
   * An event of a lock, an election or a semaphore.
   *
   * @param type the event type in the stream
   * @param token the fencing token, or -1 for a waiter
   * @param receivedNanos when the event arrived, by {@link System#nanoTime}
   */
  record ResourceEvent(
      String type, String session, int permits, long token, long revision, long receivedNanos) {}

  /** A holder that stopped renewing its session. */
  record Crash(String session, long crashedNanos) {}

  /** The time from the injection of a fault until the cluster recovered. */
  record FaultWindow(long startNanos, long endNanos) {
    long overlapNanos(long fromNanos, long toNanos) {
      return Math.max(0, Math.min(toNanos, endNanos) - Math.max(fromNanos, startNanos));
    }
  }

  /** A grant as the contender saw it. */
  record Acquisition(
      String resource, String session, long token, long requestedNanos, long grantedNanos) {}

  /**
   * Returns the value of a fenced write. It has no slash, because it is also put in a content type.
   */
  static String value(String resource, long token, long number) {
    return resource.replace('/', '.') + SEPARATOR + token + SEPARATOR + number;
  }

  /** Replays one resource's events and returns the violations. */
  List<String> checkGrants(String resource, List<ResourceEvent> events) {
    return new Replay(resource).run(events);
  }

  /**
   * Reports crashed holders that kept a resource beyond their TTL. Call it after {@link
   * #checkGrants}.
   *
   * <p>Outages are not counted. After one, a second TTL is allowed, because a new leader restarts
   * all leases.
   */
  List<String> checkCrashes(List<Crash> crashes, Duration ttl) {
    List<String> violations = new ArrayList<>();
    for (Crash crash : crashes) {
      Long releasedNanos = lastReleaseNanos.get(crash.session());
      if (releasedNanos == null) {
        violations.add(crash + ": its resources were never released");
        continue;
      }
      long healthyNanos = nanosOutsideOutages(crash.crashedNanos(), releasedNanos);
      boolean hadOutage = healthyNanos < releasedNanos - crash.crashedNanos();
      if (healthyNanos > ttl.multipliedBy(hadOutage ? 2 : 1).plus(TOLERANCE).toNanos()) {
        violations.add(crash + " blocked others for " + Duration.ofNanos(healthyNanos));
      }
    }
    return violations;
  }

  private long nanosOutsideOutages(long fromNanos, long toNanos) {
    long outageNanos =
        outages.stream().mapToLong(each -> each.overlapNanos(fromNanos, toNanos)).sum();
    return toNanos - fromNanos - outageNanos;
  }

  /**
   * Reports fenced writes that were applied with an invalid token. Call it after {@link
   * #checkGrants}.
   */
  List<String> checkWrites(List<WatchHistory> watchers) {
    List<String> violations = new ArrayList<>();
    for (WatchHistory watcher : watchers) {
      for (ObservedValue observation : watcher.seen()) {
        String value = observation.value();
        if (value == null || !value.contains(SEPARATOR)) {
          continue;
        }
        String[] parts = value.split(SEPARATOR, -1);
        long token = Long.parseLong(parts[1]);
        Long end =
            endRevisionsByResource
                .getOrDefault(parts[0].replaceFirst("\\.", "/"), Map.of())
                .get(token);
        if (end == null) {
          violations.add(value + " was written with a token that was never granted");
        } else if (observation.revision() <= token || observation.revision() >= end) {
          violations.add(
              "%s landed at revision %d; its token was valid from %d to %d"
                  .formatted(value, observation.revision(), token, end));
        }
      }
    }
    return violations;
  }

  /** Replays one resource's events in order. */
  private final class Replay {
    private final String resource;
    private final List<String> violations = new ArrayList<>();
    private final Map<String, ResourceEvent> holders = new LinkedHashMap<>();
    private final Map<String, Long> queued = new LinkedHashMap<>();
    private final Map<String, Long> dequeuedInRevision = new HashMap<>();
    private final Map<Long, Long> endRevisionByToken = new HashMap<>();
    private long revision;
    private long lastToken;
    private ResourceEvent lastRelease;

    Replay(String resource) {
      this.resource = resource;
    }

    List<String> run(List<ResourceEvent> events) {
      List<ResourceEvent> inOrder = new ArrayList<>(events);
      // A revision is atomic, so apply its releases before its grants.
      inOrder.sort(
          Comparator.comparingLong(ResourceEvent::revision)
              .thenComparingInt(event ->
                  EVENT_ORDER_IN_REVISION.contains(event.type())
                      ? EVENT_ORDER_IN_REVISION.indexOf(event.type())
                      : EVENT_ORDER_IN_REVISION.size()));
      for (ResourceEvent event : inOrder) {
        if (event.revision() > revision) {
          dequeuedInRevision.clear();
          revision = event.revision();
        }
        switch (event.type()) {
          case "queued" -> queue(event);
          case "left" -> leave(event);
          case "granted", "elected" -> grant(event);
          case "gone" -> end(event);
          case "proclaimed", "settings" -> {}
          default -> addViolation(event, "has an unknown type");
        }
      }
      checkRealTimeOrder();
      return violations;
    }

    private void queue(ResourceEvent event) {
      if (queued.put(event.session(), event.revision()) != null) {
        addViolation(event, "waits twice");
      }
    }

    private void leave(ResourceEvent event) {
      Long since = queued.remove(event.session());
      if (since == null) {
        addViolation(event, "did not wait");
      } else {
        dequeuedInRevision.put(event.session(), since);
      }
    }

    private void grant(ResourceEvent event) {
      if (event.token() != event.revision()) {
        addViolation(event, "has a token that is not its revision");
      }
      if (event.token() <= lastToken) {
        addViolation(event, "follows token " + lastToken);
      }
      lastToken = event.token();
      endRevisionByToken.put(event.token(), Long.MAX_VALUE);
      if (holders.put(event.session(), event) != null) {
        addViolation(event, "is granted twice");
      }
      long taken = holders.values().stream().mapToLong(ResourceEvent::permits).sum();
      if (taken > capacities.get(resource)) {
        addViolation(
            event, "exceeds the capacity with " + taken + " permits, held by " + holders.keySet());
      }
      long since = dequeuedInRevision.getOrDefault(event.session(), event.revision());
      checkSuccession(event, since);
      queued.forEach((session, other) -> {
        if (other < since) {
          addViolation(event, "overtakes " + session + ", which has waited since " + other);
        }
      });
    }

    /**
     * Checks that a waiting candidate is elected promptly after the previous leader's term ends.
     */
    private void checkSuccession(ResourceEvent event, long since) {
      if (event.type().equals("elected") && lastRelease != null && since < lastRelease.revision()) {
        long healthyNanos = nanosOutsideOutages(lastRelease.receivedNanos(), event.receivedNanos());
        if (healthyNanos > TOLERANCE.toNanos()) {
          addViolation(
              event, "had to wait for " + Duration.ofNanos(healthyNanos) + " without a leader");
        }
      }
    }

    private void end(ResourceEvent event) {
      lastRelease = event;
      lastReleaseNanos.merge(event.session(), event.receivedNanos(), Math::max);
      ResourceEvent held = holders.remove(event.session());
      if (held == null || held.token() != event.token()) {
        addViolation(event, "did not hold it with this token");
      }
      endRevisionByToken.put(event.token(), event.revision());
    }

    /** Checks that a claim sent after another one was granted gets a higher token. */
    private void checkRealTimeOrder() {
      endRevisionsByResource.put(resource, endRevisionByToken);
      List<Acquisition> ofResource =
          acquisitions.stream().filter(each -> each.resource().equals(resource)).toList();
      for (Acquisition each : ofResource) {
        if (!endRevisionByToken.containsKey(each.token())) {
          violations.add(each + ": a token that was never granted");
        }
      }
      List<Acquisition> byGrantTime = new ArrayList<>(ofResource);
      byGrantTime.sort((one, other) -> Long.compare(one.grantedNanos(), other.grantedNanos()));
      List<Acquisition> byRequestTime = new ArrayList<>(ofResource);
      byRequestTime.sort(
          (one, other) -> Long.compare(one.requestedNanos(), other.requestedNanos()));
      int next = 0;
      Acquisition newest = null;
      for (Acquisition acquisition : byRequestTime) {
        while (next < byGrantTime.size()
            && byGrantTime.get(next).grantedNanos() < acquisition.requestedNanos()) {
          Acquisition before = byGrantTime.get(next++);
          newest = newest == null || before.token() > newest.token() ? before : newest;
        }
        if (newest != null && acquisition.token() <= newest.token()) {
          violations.add(acquisition + " was requested after " + newest + " was granted");
        }
      }
    }

    private void addViolation(ResourceEvent event, String description) {
      violations.add(resource + ": " + event + " " + description);
    }
  }
}
