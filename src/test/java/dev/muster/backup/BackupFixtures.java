package dev.muster.backup;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Entry;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.time.Instant;
import java.util.List;
import org.pcollections.TreePMap;

/**
 * The state that the backup tests share. The golden file {@code format-1.backup} holds the same.
 */
final class BackupFixtures {
  static final Instant CREATED_AT = Instant.parse("2025-01-01T00:00:00Z");
  static final Path ITEM = Path.of("/config/shop/web/a.txt");
  static final Path LOCK = Path.of("/lock");
  static final State STATE =
      State.EMPTY
          .apply(
              1,
              new Entry(
                  CREATED_AT.toEpochMilli(),
                  "n1",
                  1,
                  1,
                  List.of(
                      put(Path.of("/muster/namespaces/shop"), ""),
                      put(ITEM, "saved"),
                      put(Path.of("/config/shop/b.txt"), "b"),
                      put(Path.of("/config/shop2/c.txt"), "c"),
                      new Command.OpenSession(7, 10_000, "owner", Bytes.utf8("secret")),
                      new Command.Transact(
                          List.of(),
                          List.of(
                              new Change.Create(
                                  LOCK,
                                  Bytes.EMPTY,
                                  TreePMap.empty(),
                                  new NodeLifetime.Ephemeral(7),
                                  false))))))
          .state();
  static final Backup BACKUP = Backup.of(STATE, CREATED_AT);

  private BackupFixtures() {}

  static Command put(Path path, String value) {
    return new Command.Transact(
        List.of(),
        List.of(
            new Change.Ensure(path.parent(), NodeLifetime.persistent()),
            new Change.Put(path, Bytes.utf8(value), TreePMap.empty())));
  }
}
