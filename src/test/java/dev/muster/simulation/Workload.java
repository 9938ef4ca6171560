package dev.muster.simulation;

import dev.muster.store.core.Acl;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.RandomCommands;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.pcollections.TreePMap;

/**
 * Generates conflicting commands: few names, few sessions that own many nodes and end often, and a
 * budget that fills quickly. Some come from {@link RandomCommands}, for variety.
 */
final class Workload {
  private static final String[] NAMES = {"a", "b", "c", "d", "e", "n-"};
  private static final Path NUMBER = Path.of("/number");
  private static final int SESSIONS = 5;

  private final Random random;
  private final RandomCommands general;

  private static final Acl.Principal BOB = new Acl.Principal("digest", "bob");

  Workload(Random random) {
    this.random = random;
    this.general = new RandomCommands(random);
  }

  /** Returns a command that is plausible for the state, which may be stale when it is applied. */
  Command next(State state) {
    int roll = random.nextInt(100);
    if (roll < 20) {
      return general.next(state);
    } else if (roll < 32) {
      return new Command.OpenSession(session(), 5_000, "somebody", Bytes.utf8("secret"));
    } else if (roll < 37) {
      return new Command.CloseSessions(guards(state), List.of(session(), session()));
    } else if (roll < 39) {
      long treeBytes = state.tree().root().subtreeBytes();
      return new Command.SetDataBudget(random.nextBoolean() ? treeBytes + 500 : 1L << 30);
    }
    List<Change> changes = new ArrayList<>();
    for (int i = random.nextInt(4); i >= 0; i--) {
      changes.add(change(state));
    }
    return new Command.Transact(guards(state), changes);
  }

  private List<Guard> guards(State state) {
    return random.nextInt(6) == 0 ? List.of(guard(state)) : List.of();
  }

  /** Returns a guard that holds in the state or, one time in four, is off by one. */
  private Guard guard(State state) {
    Path path = existingPath(state, 3);
    Node node = Objects.requireNonNull(state.tree().find(path));
    Stat stat = node.stat();
    int miss = random.nextInt(4) == 0 ? 1 : 0;
    return switch (random.nextInt(10)) {
      case 0 -> new Guard.Version(path, stat.version() + miss);
      case 1 -> new Guard.Modified(path, stat.modifiedRevision() + miss);
      case 2 -> new Guard.Created(path, stat.createdRevision() + miss);
      case 3 -> new Guard.Unchanged(path, stat.subtreeRevision() - miss);
      case 4 -> new Guard.SessionAlive(session());
      case 5 -> new Guard.SubtreeBytesBelow(List.of(path), node.subtreeBytes() + 1 - miss);
      case 6 -> new Guard.SubtreeNodesBelow(path, node.subtreeNodes() + 1 - miss);
      case 8 -> new Guard.SessionHeld(session(), miss);
      case 7 -> new Guard.Permitted(path, Acl.WRITE, List.of(BOB));
      default -> general.guard(state);
    };
  }

  private Change change(State state) {
    int roll = random.nextInt(100);
    Path parent = existingPath(state, 2);
    Path path = parent.child(NAMES[random.nextInt(NAMES.length)]);
    if (roll < 40) {
      NodeLifetime lifetime =
          random.nextInt(3) == 0 ? lifetime() : new NodeLifetime.Ephemeral(session());
      return new Change.Create(path, data(), TreePMap.empty(), lifetime, random.nextInt(3) == 0);
    } else if (roll < 50) {
      return new Change.Ensure(
          path, random.nextBoolean() ? NodeLifetime.container() : NodeLifetime.persistent());
    } else if (roll < 60) {
      return new Change.Put(path, data(), Change.attributes(Map.of("k", "" + random.nextInt(3))));
    } else if (roll < 65) {
      long delta = random.nextInt(4) == 0 ? Long.MAX_VALUE : random.nextInt(5) - 2L;
      return new Change.Add(random.nextBoolean() ? path : NUMBER, delta);
    } else if (roll < 75) {
      return new Change.SetData(existingPath(state, 3), data());
    } else if (roll < 77) {
      Acl acl = new Acl(List.of(new Acl.Rule(Acl.READ, BOB)));
      return new Change.SetAcl(existingPath(state, 1), acl);
    } else if (roll < 79) {
      return new Change.Require(
          new Guard.Permitted(existingPath(state, 1), Acl.READ << random.nextInt(2), List.of(BOB)));
    } else if (roll < 80) {
      return new Change.SetAttributes(existingPath(state, 3), TreePMap.empty());
    } else if (roll < 95) {
      return new Change.Delete(existingPath(state, 3));
    }
    return new Change.DeleteSubtree(existingPath(state, 3));
  }

  private NodeLifetime lifetime() {
    return switch (random.nextInt(3)) {
      case 0 -> NodeLifetime.container();
      case 1 -> new NodeLifetime.Ttl(1_000 + random.nextInt(5_000));
      default -> NodeLifetime.persistent();
    };
  }

  /** Returns the path of a random existing node, at most {@code depthMax} segments deep. */
  private Path existingPath(State state, int depthMax) {
    Path path = Path.ROOT;
    Node node = state.tree().root();
    while (path.depth() < depthMax && !node.children().isEmpty() && random.nextInt(4) != 0) {
      List<String> names = List.copyOf(node.children().keySet());
      String name = names.get(random.nextInt(names.size()));
      path = path.child(name);
      node = node.children().get(name);
    }
    return path;
  }

  private long session() {
    return random.nextInt(SESSIONS) + 1L;
  }

  private Bytes data() {
    byte[] bytes = new byte[random.nextInt(40)];
    random.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }
}
