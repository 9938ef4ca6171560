package dev.muster.boot;

import dev.muster.access.Admittance;
import dev.muster.audit.AllJournals;
import dev.muster.audit.Attempt;
import dev.muster.audit.AuditLimits;
import dev.muster.audit.Journal;
import dev.muster.store.replicated.Peers;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;

/** Creates this node's audit log and the cluster-wide view of all audit logs. */
class AuditProducer {
  /** Relative to the data directory. */
  private static final String DIRECTORY = "audit";

  /** Depends on {@link Peers} so that the store has already locked the data directory. */
  @Produces
  @Singleton
  Journal journal(MusterConfig config, Peers peers, Admittance admittance) {
    Path directory = config.data().dir().resolve(DIRECTORY);
    Journal journal;
    try {
      journal =
          Journal.open(
              directory, peers.self(), retention(config.audit()), System::currentTimeMillis);
    } catch (IOException failed) {
      throw StartFailures.ofNode(failed, directory.toAbsolutePath(), "");
    }
    var unused =
        journal.record(
            Attempt.byNode(
                "start",
                Map.of("lets", admittance.name().toLowerCase(Locale.ROOT).replace('_', '-'))));
    return journal;
  }

  private static Journal.Retention retention(MusterConfig.Audit audit) {
    Duration time = audit.keepFor();
    if (time.compareTo(AuditLimits.KEPT_MIN) < 0 || time.compareTo(AuditLimits.KEPT_MAX) > 0) {
      throw StartFailures.wrongConfiguration(
          "muster.audit.keep-for must be 1 to 3650 days, such as 365d, but is "
              + time.toDays()
              + "d");
    }
    if (audit.bytes() < AuditLimits.BYTES_MIN) {
      throw StartFailures.wrongConfiguration(
          "muster.audit.bytes must be at least "
              + AuditLimits.BYTES_MIN
              + ", but is "
              + audit.bytes());
    }
    return new Journal.Retention(time, audit.bytes());
  }

  void close(@Disposes Journal journal) {
    journal.close();
  }

  /** Starts eagerly, because other nodes may query this one before it has any clients. */
  @Produces
  @Singleton
  @Startup
  AllJournals journals(ReplicatedStore store, Peers peers, Journal journal) {
    AllJournals all = new AllJournals(store, peers, journal);
    all.listen();
    all.start();
    return all;
  }

  void close(@Disposes AllJournals all) {
    all.close();
  }
}
