package dev.muster.store.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.pcollections.PSortedMap;

/**
 * Generates commands of every type from a seed. Most refer to existing or plausible nodes and
 * sessions, so that many succeed and many are rejected. Strings cover all of Unicode.
 */
public final class RandomCommands {
  private static final String[] NAMES = {
    "a", "b", "c", "d", "a-b", "a.b", "lock-", "ключ", "配置", "naïve", "😀"
  };
  private static final int DEPTH_MAX = 4;

  private final Random random;

  public RandomCommands(long seed) {
    this(new Random(seed));
  }

  public RandomCommands(Random random) {
    this.random = random;
  }

  /** Returns a command for this state or a later one. */
  public Command next(State state) {
    return switch (random.nextInt(20)) {
      case 0, 1 ->
          new Command.OpenSession(
              1 + (random.nextLong() >>> 1) / 2, 2_000 + random.nextInt(60_000), text(), bytes());
      case 2 ->
          switch (random.nextInt(4)) {
            case 0 -> new Command.HoldSession(session(state), random.nextInt(2));
            case 1 -> new Command.SetTimeToLive(session(state), 2_000 + random.nextInt(60_000));
            default -> new Command.CloseSessions(guards(state), sessions(state));
          };
      case 3 ->
          random.nextInt(8) == 0
              ? new Command.SetDataBudget(1L << (20 + random.nextInt(12)))
              : new Command.EnableFeature(
                  random.nextBoolean() ? Feature.BASELINE : Feature.CHANGE_PIPELINE);
      default -> transact(state);
    };
  }

  public Command.Transact transact(State state) {
    List<Change> changes = new ArrayList<>();
    do {
      changes.add(change(state));
    } while (random.nextInt(3) == 0);
    return new Command.Transact(guards(state), changes);
  }

  private List<Guard> guards(State state) {
    List<Guard> guards = new ArrayList<>();
    while (random.nextInt(3) == 0) {
      guards.add(guard(state));
    }
    return guards;
  }

  public Guard guard(State state) {
    Path path = path(state);
    Node node = state.tree().find(path);
    Stat stat = node == null ? Stat.ROOT : node.stat();
    int miss = random.nextInt(4) == 0 ? 1 : 0;
    return switch (random.nextInt(13)) {
      case 0 -> new Guard.Exists(path);
      case 1 -> new Guard.Absent(path);
      case 2 -> new Guard.Version(path, stat.version() + miss);
      case 3 -> new Guard.Modified(path, stat.modifiedRevision() + miss);
      case 4 -> new Guard.Created(path, stat.createdRevision() + miss);
      case 5 -> new Guard.Unchanged(path, state.revision() - miss);
      case 6 -> new Guard.AttributesVersion(path, stat.attributesVersion() + miss);
      case 7 ->
          new Guard.SubtreeBytesBelow(
              List.of(path), node == null ? 1 : node.subtreeBytes() + 1 - miss);
      case 8 ->
          new Guard.SubtreeNodesBelow(path, node == null ? 1 : node.subtreeNodes() + 1 - miss);
      case 9 -> new Guard.SessionHeld(session(state), random.nextInt(2));
      case 10 ->
          new Guard.Permitted(
              path, 1 << random.nextInt(5), List.of(new Acl.Principal("digest", "bob")));
      case 11 -> new Guard.Attribute(path, attributeName(node), miss == 0);
      default -> new Guard.SessionAlive(session(state));
    };
  }

  public Change change(State state) {
    Path path = path(state);
    return switch (random.nextInt(20)) {
      case 0, 1, 2, 3 ->
          new Change.Create(path, bytes(), attributes(), lifetime(state), random.nextInt(4) == 0);
      case 4 ->
          new Change.Ensure(
              path, random.nextBoolean() ? NodeLifetime.persistent() : NodeLifetime.container());
      case 5, 6 -> new Change.Put(path, bytes(), attributes());
      case 7, 8 -> new Change.SetData(path, bytes());
      case 9 -> new Change.SetAttributes(path, attributes());
      case 10 -> new Change.Delete(path);
      case 11 -> new Change.Require(guard(state));
      case 12 ->
          new Change.SetAcl(
              path,
              random.nextBoolean()
                  ? Acl.OPEN
                  : new Acl(
                      List.of(
                          new Acl.Rule(random.nextInt(32), new Acl.Principal("digest", "bob")))));
      case 13 -> new Change.SetDataBudget(1L << (24 + random.nextInt(8)));
      case 14 -> new Change.Add(path, random.nextInt(5) - 2L);
      case 15 -> new Change.Put(path, Bytes.utf8("" + random.nextLong()), attributes());
      case 16 -> new Change.Move(path, path(state), random.nextInt(4) == 0);
      case 17 -> {
        Path base = path(state);
        List<String> replaced = List.of(attributeName(state.tree().find(base)));
        yield new Change.Merge(
            path,
            bytes(),
            attributes(),
            new Change.Merge.Base(base, replaced),
            random.nextInt(4) == 0);
      }
      case 18 -> new Change.Prune(path);
      default -> path.isRoot() ? new Change.Delete(path) : new Change.DeleteSubtree(path);
    };
  }

  private static String attributeName(Node node) {
    return node == null || node.attributes().isEmpty() ? "none" : node.attributes().firstKey();
  }

  public NodeLifetime lifetime(State state) {
    return switch (random.nextInt(6)) {
      case 0 -> NodeLifetime.container();
      case 1 -> new NodeLifetime.Ttl(1_000 + random.nextInt(100_000));
      case 2, 3 -> new NodeLifetime.Ephemeral(session(state));
      default -> NodeLifetime.persistent();
    };
  }

  /** Returns a path, which exists about half of the time. */
  public Path path(State state) {
    Path path = Path.ROOT;
    Node node = state.tree().root();
    while (path.depth() < DEPTH_MAX && random.nextInt(5) != 0) {
      boolean useExisting = node != null && !node.children().isEmpty() && random.nextInt(3) != 0;
      String name =
          useExisting
              ? List.copyOf(node.children().keySet()).get(random.nextInt(node.children().size()))
              : NAMES[random.nextInt(NAMES.length)];
      path = path.child(name);
      node = node == null ? null : node.child(name);
    }
    return path;
  }

  /** Returns a session id, usually of an existing session. */
  public long session(State state) {
    if (state.sessions().isEmpty() || random.nextInt(8) == 0) {
      return 1 + (random.nextLong() >>> 1) / 2;
    }
    return List.copyOf(state.sessions().keySet()).get(random.nextInt(state.sessions().size()));
  }

  private List<Long> sessions(State state) {
    List<Long> ids = new ArrayList<>();
    do {
      ids.add(session(state));
    } while (random.nextInt(3) == 0);
    return ids;
  }

  private PSortedMap<String, String> attributes() {
    TreeMap<String, String> attributes = new TreeMap<>();
    while (random.nextInt(3) == 0) {
      attributes.put(text(), text());
    }
    return Change.attributes(attributes);
  }

  private Bytes bytes() {
    byte[] bytes = new byte[random.nextInt(4) == 0 ? 0 : random.nextInt(64)];
    random.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  /** Returns an arbitrary string, which may contain unpaired surrogates and noncharacters. */
  public String text() {
    StringBuilder text = new StringBuilder();
    while (random.nextInt(8) != 0) {
      switch (random.nextInt(6)) {
        case 0 -> text.append((char) random.nextInt(0x10000));
        case 1 -> text.appendCodePoint(0x10000 + random.nextInt(0x100000));
        case 2 -> text.append((char) (0x80 + random.nextInt(0x780)));
        default -> text.append((char) (' ' + random.nextInt(95)));
      }
    }
    return text.toString();
  }
}
