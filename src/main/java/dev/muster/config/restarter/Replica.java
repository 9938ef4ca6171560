package dev.muster.config.restarter;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.restart.Consent;
import dev.muster.config.restart.Permit;
import dev.muster.config.restart.Target;
import dev.muster.store.core.Stat;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the replicated state shows about one run of a process.
 *
 * @param stored null unless it has opted in
 * @param start the node that its start has created
 */
record Replica(ClientProcess process, Consent.@Nullable Stored stored, Stat start, Uptake uptake) {

  /**
   * What a process has made of the content that it is served now.
   *
   * @param revisions those of that content, as in {@link Target#revisions}
   * @param isReported whether it has reported on all of that content
   * @param need null unless it has opted in, and a restart would change what it runs
   */
  record Uptake(Set<Long> revisions, boolean isReported, boolean isRejected, @Nullable Need need) {}

  String client() {
    return process.client();
  }

  /** Returns the name by which operators know it. */
  String name() {
    return process.instances().size() == 1 ? process.instances().get(0).id() : client();
  }

  /** Returns false if it has not opted in. */
  boolean says(Predicate<Consent> statement) {
    return stored != null && statement.test(stored.consent());
  }

  Permit.Holder asHolder() {
    return new Permit.Holder(client(), stored == null ? "" : stored.consent().run(), name());
  }

  boolean holds(Permit permit) {
    return says(consent -> permit.covers(client(), consent.run()));
  }

  boolean succeeds(Permit permit) {
    return start.createdRevision() > permit.revision();
  }

  boolean uses(Target target) {
    return uptake.need == null && uptake.revisions.contains(target.revision());
  }

  boolean isRegistered() {
    return !process.instances().isEmpty();
  }

  boolean isDrained() {
    return process.instances().stream().anyMatch(RegisteredInstance::isDrained);
  }

  boolean isGone() {
    return process.isEnded()
        || says(Consent::exiting)
        || process.instances().stream().anyMatch(RegisteredInstance::isLeaseExpired);
  }

  /** Returns when it turned critical or unready, or null if it is neither. */
  @Nullable Long unhealthyMillis() {
    Long unready = stored == null || stored.consent().ready() ? null : stored.readinessMillis();
    return Stream.concat(
            process.instances().stream().map(RegisteredInstance::criticalSinceMillis),
            Stream.ofNullable(unready))
        .filter(Objects::nonNull)
        .min(Long::compare)
        .orElse(null);
  }
}
