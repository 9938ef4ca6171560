package dev.muster.store.raft.admission;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.Tree;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Detects data that version 0.1.0 replicates but misreads. No {@code Feature} gates this data: the
 * version after 0.1.0 already writes it, and could not decode a new feature number.
 */
public final class FirstReleaseData {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,127}");
  private static final Pattern HOST_WITH_UNDERSCORE = Pattern.compile("\"address\":\"[^\"]*_");
  private static final String APP_NAMED_LAYERS = "app-named-layers";
  private static final String ESCAPED_ZNODE = ".zk-";

  private FirstReleaseData() {}

  /** Describes the first thing that the command stores and version 0.1.0 does not support. */
  public static Optional<String> findUnsupported(Command command, Tree tree) {
    return command instanceof Command.Transact transaction
        ? transaction.changes().stream()
            .flatMap(change -> findUnsupported(change, tree).stream())
            .findFirst()
        : Optional.empty();
  }

  private static Optional<String> findUnsupported(Change change, Tree tree) {
    Bytes data = change.data();
    Map<String, String> attributes = change.attributes();
    List<String> segments = change.path().segments();
    if (attributes != null && attributes.containsKey(APP_NAMED_LAYERS)) {
      Node before = tree.find(change.path());
      if (before == null || !before.attributes().containsKey(APP_NAMED_LAYERS)) {
        return Optional.of("appNamedLayers, which every new namespace has");
      }
    }
    if (data == null || segments.isEmpty()) {
      return Optional.empty();
    }
    if (segments.get(0).startsWith(ESCAPED_ZNODE)) {
      return Optional.of("ZooKeeper nodes under /history");
    }
    if (!segments.get(0).equals("services") || segments.size() < 4) {
      return Optional.empty();
    }
    if (!segments.subList(2, 4).stream().allMatch(NAME.asMatchPredicate())) {
      return Optional.of("the name " + change.path());
    }
    return HOST_WITH_UNDERSCORE.matcher(data.utf8()).find()
        ? Optional.of("host names with an underscore")
        : Optional.empty();
  }
}
