package dev.muster.boot;

import dev.muster.backup.BackupSchedule;
import dev.muster.concurrent.Scheduler;
import dev.muster.config.secret.Encryptor;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterIdentity;
import dev.muster.store.replicated.ReplicatedStore;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Runs the backup schedule, if one is configured, and publishes its metrics. */
@Singleton
class ScheduledBackups {
  private final Scheduler scheduler = new Scheduler("muster-backups");
  private final ReplicatedStore store;
  private volatile @Nullable BackupSchedule running;

  /** Used only on the scheduler's thread. */
  private boolean hasJoined;

  ScheduledBackups(ReplicatedStore store) {
    this.store = store;
  }

  void start(
      @Observes StartupEvent event,
      MusterConfig config,
      Encryptor encryptor,
      MeterRegistry registry) {
    config.backup().dir().ifPresent(directory -> run(open(directory, config, encryptor), registry));
  }

  void stop(@Observes ShutdownEvent event) {
    scheduler.shutdownNow();
  }

  /** Returns whether this node has a schedule, and has kept it. */
  boolean isUpToDate() {
    BackupSchedule schedule = running;
    return schedule != null && schedule.isUpToDate();
  }

  boolean isFailing() {
    BackupSchedule schedule = running;
    return schedule != null && schedule.isFailing();
  }

  /** Returns the backup of a cluster that this one has replaced by starting empty, if any. */
  @Nullable Path predecessor() {
    BackupSchedule schedule = running;
    State state = store.local();
    // An empty member that waits for the others' data has no identity, and has replaced nothing.
    return schedule == null || ClusterIdentity.of(state).isEmpty()
        ? null
        : schedule.predecessor(state);
  }

  private BackupSchedule open(Path directory, MusterConfig config, Encryptor encryptor) {
    String name = config.cluster().name() + "-" + config.node().name();
    try {
      var options =
          new BackupSchedule.Options(
              directory, name, config.backup().interval(), config.backup().keep());
      return new BackupSchedule(
          options,
          () -> {
            store.linearizable().join();
            encryptor.catchUp();
            return store.local();
          },
          () -> Instant.ofEpochMilli(store.clock().millis()));
    } catch (IllegalArgumentException e) {
      throw StartFailures.invalidConfiguration(e);
    } catch (IOException e) {
      throw StartFailures.invalidConfiguration(
          new IllegalArgumentException("muster.backup.dir cannot be used: " + e, e));
    }
  }

  private void run(BackupSchedule schedule, MeterRegistry registry) {
    running = schedule;
    Gauge.builder(
            "muster.backup.last.success.timestamp", () -> schedule.lastSuccess().getEpochSecond())
        .baseUnit("seconds")
        .description("Unix time of this node's newest scheduled backup")
        .register(registry);
    FunctionCounter.builder("muster.backup.failures", schedule, BackupSchedule::failures)
        .description("Scheduled backups that failed")
        .register(registry);
    scheduler.repeat(
        Duration.ofSeconds(1),
        () -> {
          // A starting node may wait long for the others, and that is no failure of a backup.
          hasJoined = hasJoined || store.status().leader() != null;
          if (hasJoined) {
            schedule.runIfDue();
          }
        });
  }
}
