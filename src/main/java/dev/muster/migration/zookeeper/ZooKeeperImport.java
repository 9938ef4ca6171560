package dev.muster.migration.zookeeper;

import dev.muster.backup.Backup;
import dev.muster.backup.ClusterRestore;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Settings;
import dev.muster.store.core.State;
import dev.muster.store.core.Tree;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * A ZooKeeper data directory, converted into a backup whose revision is the last zxid.
 *
 * <p>Sessions are not imported. The old ensemble can go on expiring them and granting their locks
 * to others, so a session that also lived on in Muster could hold a lock twice.
 *
 * @param omitted znodes that are left out by design, such as ephemerals
 * @param unsupported znodes that Muster cannot store, and that the backup therefore lacks
 */
public record ZooKeeperImport(
    Backup backup, List<ZnodeFinding> omitted, List<ZnodeFinding> unsupported) {
  /**
   * Reads the directories of one server.
   *
   * @param logDirectory its {@code dataLogDir}, if it has one
   * @param warnings receives a message for each fault that does not stop the import
   * @throws IOException with a message for the operator, if transactions are damaged or missing
   */
  public static ZooKeeperImport read(
      Path dataDirectory, @Nullable Path logDirectory, Instant now, Consumer<String> warnings)
      throws IOException {
    LogReplay source = TreeRecovery.recover(dataDirectory, logDirectory, warnings);
    long firstRevision = ClusterRestore.firstRevision(now);
    if (source.zxid() >= firstRevision) {
      throw new IOException(
          "The last zxid, 0x%x, is too high: a cluster restored at %s would continue from 0x%x."
              .formatted(source.zxid(), now, firstRevision));
    }
    var converter = new TreeConverter();
    Tree tree = converter.convert(source.tree(), source.zxid());
    long budgetBytes = Math.max(Limits.DATA_BUDGET_BYTES_DEFAULT, 2 * tree.root().subtreeBytes());
    var settings = new Settings(TreePSet.empty(), budgetBytes);
    var state =
        new State(
            0,
            source.zxid(),
            now.toEpochMilli(),
            tree,
            TreePMap.empty(),
            TreePMap.empty(),
            settings,
            0);
    return new ZooKeeperImport(Backup.of(state, now), converter.omitted, converter.unsupported);
  }
}
