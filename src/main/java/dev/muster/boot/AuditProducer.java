package dev.muster.boot;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.audit.AuditEntry;
import dev.muster.audit.AuditLimits;
import dev.muster.audit.AuditLog;
import dev.muster.audit.ClusterAuditLog;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.peer.Peers;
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
  AuditLog auditLog(
      MusterConfig config,
      ClusterClock clock,
      ReplicatedStore store,
      Peers peers,
      AuthenticationMode authenticationMode) {
    Path directory = config.data().dir().resolve(DIRECTORY);
    AuditLog auditLog;
    try {
      auditLog = AuditLog.open(directory, peers.self(), retention(config.audit()), clock);
      auditLog.detectGaps(store);
    } catch (IOException failure) {
      throw StartFailures.storeFailure(failure, directory.toAbsolutePath(), "");
    }
    var _ =
        auditLog.record(
            AuditEntry.system(
                "start",
                Map.of(
                    "lets", authenticationMode.name().toLowerCase(Locale.ROOT).replace('_', '-'))));
    return auditLog;
  }

  private static AuditLog.Retention retention(MusterConfig.Audit audit) {
    Duration duration = audit.keepFor();
    if (duration.compareTo(AuditLimits.RETENTION_MIN) < 0
        || duration.compareTo(AuditLimits.RETENTION_MAX) > 0) {
      throw StartFailures.invalidConfiguration(
          "muster.audit.keep-for must be 1 to 3650 days, such as 365d, but is "
              + duration.toDays()
              + "d");
    }
    if (audit.bytes() < AuditLimits.BYTES_MIN) {
      throw StartFailures.invalidConfiguration(
          "muster.audit.bytes must be at least "
              + AuditLimits.BYTES_MIN
              + ", but is "
              + audit.bytes());
    }
    return new AuditLog.Retention(duration, audit.bytes());
  }

  void close(@Disposes AuditLog auditLog) {
    auditLog.close();
  }

  /** Starts eagerly, because other nodes may query this one before it has any clients. */
  @Produces
  @Singleton
  @Startup
  ClusterAuditLog clusterAuditLog(ReplicatedStore store, Peers peers, AuditLog auditLog) {
    ClusterAuditLog clusterLog = new ClusterAuditLog(store, peers, auditLog);
    clusterLog.listen();
    clusterLog.start();
    return clusterLog;
  }

  void close(@Disposes ClusterAuditLog clusterLog) {
    clusterLog.close();
  }
}
