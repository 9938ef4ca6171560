package dev.muster.service.problem;

import dev.muster.config.change.ChangeTimeline;
import dev.muster.config.history.Point;
import dev.muster.discovery.catalog.TrafficCounts;
import dev.muster.discovery.history.Outage;
import dev.muster.service.timeline.EntryKind;
import dev.muster.service.timeline.ServiceEntries;
import dev.muster.service.timeline.Timeline;
import dev.muster.service.timeline.TimelineEntry;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.subscription.ServiceConsumer;
import dev.muster.subscription.SubscriptionListing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the entries of a timeline that could explain a problem. It compares times, and knows no
 * call graph. Single-use; run it on a worker.
 */
final class Causes {
  /** Why an entry is listed. The likeliest cause comes first. */
  enum Role {
    /** It took down a service that the application watches, and that is still down. */
    OUTAGE,
    /** The problem blames it. */
    SUSPECT,
    OTHER,
    DEPLOYMENT
  }

  /** An entry, and the time from which it can have done harm. */
  record Cause(Role role, TimelineEntry entry, long millis) {}

  private final State state;
  private final Finding problem;
  private final Clues clues;
  private final Map<String, Optional<Cause>> outages = new HashMap<>();

  private Causes(State state, Finding problem) {
    this.state = state;
    this.problem = problem;
    this.clues = Objects.requireNonNull(problem.clues());
  }

  /**
   * Returns the possible causes of a problem that has clues, the likeliest first.
   *
   * @param consumers those of the problem's namespace; not called if the clues are a proof
   */
  static List<Cause> find(
      State state, Finding problem, Supplier<SubscriptionListing<ServiceConsumer>> consumers) {
    var search = new Causes(state, problem);
    List<Cause> found = new ArrayList<>(search.suspects().toList());
    if (!search.clues.isProof()) {
      found.addAll(search.others(consumers.get()).toList());
    }
    found.sort(Comparator.comparing(Cause::role));
    return found;
  }

  /** Returns whether the blamed entry is the only one that could explain the problem. */
  static boolean isConclusive(List<Cause> causes) {
    return causes.stream().allMatch(cause -> cause.role == Role.SUSPECT);
  }

  private Stream<Cause> suspects() {
    long revision = clues.suspect();
    if (revision == 0) {
      return Stream.empty();
    }
    Stream<TimelineEntry> entries;
    if (problem.kind().isOutage()) {
      entries = entriesOf(problem.subject(), revision);
    } else {
      var changes =
          new ChangeTimeline(
              state,
              problem.namespace(),
              problem.items()::contains,
              Point.ofRevision(revision - 1),
              Point.ofRevision(revision));
      entries =
          new Timeline(changes, null, _ -> false)
              .page(Timeline.Position.START, 1).entries().stream();
    }
    return entries.map(entry -> new Cause(Role.SUSPECT, entry, entry.millis()));
  }

  /** Returns the other candidates, newest first. */
  private Stream<Cause> others(SubscriptionListing<ServiceConsumer> consumers) {
    List<String> applications = List.copyOf(problem.applications());
    Timeline timeline =
        applications.size() == 1
            ? Timeline.ofApplication(state, problem.namespace(), applications.getFirst(), consumers)
            : Timeline.ofNamespace(state, problem.namespace());
    return timeline.since(clues.fromMillis()).stream()
        .filter(this::canDoHarm)
        .map(this::asCause)
        .filter(cause -> cause.millis <= clues.untilMillis())
        .distinct();
  }

  private boolean canDoHarm(TimelineEntry entry) {
    return switch (entry.kind()) {
      case RECOVERY, RULES -> false;
      // The application's own failing instances are the symptom.
      case OUTAGE -> !isOwn(entry);
      case CHANGE ->
          entry.revision() != clues.suspect()
              && switch (Objects.requireNonNull(entry.change()).outcome()) {
                case ABORTED, REPLACED, ROLLED_BACK -> false;
                default -> true;
              };
      case DEPLOYMENT, WEIGHTS, DRAIN, MAINTENANCE, SETTINGS -> true;
    };
  }

  private boolean isOwn(TimelineEntry entry) {
    return problem.applications().stream().anyMatch(name -> name.equalsIgnoreCase(entry.service()));
  }

  /** All entries of another service stand for its outage, if that began before the failure. */
  private Cause asCause(TimelineEntry entry) {
    Role role = entry.kind() == EntryKind.DEPLOYMENT ? Role.DEPLOYMENT : Role.OTHER;
    return Optional.ofNullable(isOwn(entry) ? null : entry.service())
        .flatMap(service -> outages.computeIfAbsent(service, this::outageOf))
        .filter(outage -> clues.includes(outage.millis))
        .orElse(new Cause(role, entry, entry.firstMillis()));
  }

  /** An outage counts from its true start, although a crash is recorded only a lease later. */
  private Optional<Cause> outageOf(String service) {
    Path path = NamespaceNodes.services(problem.namespace()).trustedChild(service);
    Outage outage = Outage.find(state, path);
    if (outage == null) {
      return Optional.empty();
    }
    return entriesOf(service, outage.cause(TrafficCounts.of(state.tree().find(path))).revision())
        .findFirst()
        .map(entry -> new Cause(Role.OUTAGE, entry, outage.sinceMillis()));
  }

  private Stream<TimelineEntry> entriesOf(String service, long revision) {
    return ServiceEntries.of(state, problem.namespace(), service).stream()
        .filter(entry -> entry.revision() == revision);
  }
}
