package dev.muster.migration.zookeeper;

import dev.muster.migration.zookeeper.RemoteTree.Result;
import dev.muster.migration.zookeeper.RemoteTree.Unavailable;
import dev.muster.migration.zookeeper.RemoteTree.Znode;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;

/**
 * The differences between two live servers, as a client sees them. It uses none of the importer's
 * logic, so that it can find the importer's mistakes. Ephemeral znodes count as absent.
 *
 * @param compared the number of znodes that were read on both servers
 * @param differences includes the znodes that could not be read
 */
public record TreeComparison(long compared, List<ZnodeFinding> differences) {
  /** Keeps the responses to one batch below a server's limit on unsent bytes. */
  private static final int BATCH_PATHS = 32;

  private record Field(String name, ToLongFunction<Stat> value) {}

  private static final List<Field> FIELDS =
      List.of(
          new Field("version", Stat::getVersion),
          new Field("aversion", Stat::getAversion),
          new Field("ctime", Stat::getCtime),
          new Field("mtime", Stat::getMtime));

  /** Not compared on {@code /} and {@code /zookeeper}, which each server changes itself. */
  private static final List<Field> HISTORY_FIELDS =
      List.of(
          new Field("czxid", Stat::getCzxid),
          new Field("mzxid", Stat::getMzxid),
          new Field("pzxid", Stat::getPzxid),
          // Unlike cversion, this does not change when ephemeral children are left out.
          new Field(
              "sequence counter", stat -> (stat.getCversion() + stat.getNumChildren()) >>> 1));

  /** Compares the whole trees, except for the excluded subtrees. */
  public static TreeComparison of(RemoteTree source, RemoteTree target, Collection<String> excluded)
      throws IOException {
    long compared = 0;
    List<ZnodeFinding> differences = new ArrayList<>();
    Deque<String> pending = new ArrayDeque<>(List.of("/"));
    while (!pending.isEmpty()) {
      List<String> paths =
          Stream.generate(pending::pop).limit(Math.min(BATCH_PATHS, pending.size())).toList();
      Iterator<Result> sources = source.read(paths).iterator();
      Iterator<Result> targets = target.read(paths).iterator();
      for (String path : paths) {
        Result expected = withoutEphemeral(sources.next());
        Result actual = withoutEphemeral(targets.next());
        Consumer<String> report = reason -> differences.add(new ZnodeFinding(path, reason));
        if (expected instanceof Znode left && actual instanceof Znode right) {
          compared++;
          compare(path, left, right, report);
          Stream.concat(left.children().stream(), right.children().stream())
              .distinct()
              .map(name -> (path.equals("/") ? "" : path) + "/" + name)
              .filter(child -> !child.equals("/zookeeper/config") && !excluded.contains(child))
              .forEach(pending::push);
        } else if (expected == Unavailable.DENIED || actual == Unavailable.DENIED) {
          report.accept(
              "Not verified: the %s denies access."
                  .formatted(expected == Unavailable.DENIED ? "source" : "target"));
        } else if (expected != actual) {
          report.accept(
              actual == Unavailable.MISSING ? "Only on the source." : "Only on the target.");
        }
      }
    }
    differences.sort(Comparator.comparing(ZnodeFinding::path));
    return new TreeComparison(compared, differences);
  }

  private static Result withoutEphemeral(Result result) {
    return result instanceof Znode znode && znode.stat().getEphemeralOwner() != 0
        ? Unavailable.MISSING
        : result;
  }

  private static void compare(String path, Znode source, Znode target, Consumer<String> report) {
    boolean isQuotaUsage =
        path.startsWith("/zookeeper/quota/") && path.endsWith("/zookeeper_stats");
    if (!isQuotaUsage && !source.data().equals(target.data())) {
      report.accept("The data differs.");
    }
    if (isMasked(source) || isMasked(target)) {
      report.accept("Not verified: reading the ACL's password hashes needs the admin permission.");
    } else if (!Set.copyOf(source.acl()).equals(Set.copyOf(target.acl()))) {
      report.accept("The ACL differs.");
    }
    compareFields(FIELDS, source, target, report);
    if (!path.equals("/") && !path.equals("/zookeeper")) {
      compareFields(HISTORY_FIELDS, source, target, report);
    }
  }

  private static void compareFields(
      List<Field> fields, Znode source, Znode target, Consumer<String> report) {
    for (Field field : fields) {
      long expected = field.value.applyAsLong(source.stat());
      long actual = field.value.applyAsLong(target.stat());
      if (expected != actual) {
        report.accept(
            "The %s is %d on the source and %d on the target."
                .formatted(field.name, expected, actual));
      }
    }
  }

  private static boolean isMasked(Znode znode) {
    return znode.acl().stream()
        .map(ACL::getId)
        .anyMatch(id -> id.getScheme().equals("digest") && id.getId().endsWith(":x"));
  }
}
