package dev.muster.service.backup;

import static dev.muster.concurrent.Blocking.await;
import static dev.muster.concurrent.Blocking.runOnWorker;

import dev.muster.access.permission.Address;
import dev.muster.backup.Backup;
import dev.muster.config.secret.Encryptor;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.replicated.ClusterClock;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Instant;

/** Takes backups of the running cluster. */
@Singleton
public class BackupService {
  private final BlockingQueries queries;
  private final ClusterClock clock;
  private final Encryptor encryptor;

  BackupService(BlockingQueries queries, ClusterClock clock, Encryptor encryptor) {
    this.encryptor = encryptor;
    this.queries = queries;
    this.clock = clock;
  }

  /**
   * Returns a backup to encode. The state is immutable, so nothing is copied or locked. A backup
   * that follows a new secret at once must not have its past, so pending encryption is done first.
   */
  public Uni<Versioned<Backup>> take(Call call, ReadOptions options) {
    return call.perform(Action.BACKUP_SAVE, Address.ALL)
        .runBlocking(() -> {
          await(queries.state(call, options));
          runOnWorker(encryptor::catchUp);
          return await(
              queries.read(
                  call, options, state -> Backup.of(state, Instant.ofEpochMilli(clock.millis()))));
        });
  }
}
