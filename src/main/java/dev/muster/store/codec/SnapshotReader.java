package dev.muster.store.codec;

import dev.muster.store.core.Life;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Proposer;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import dev.muster.store.core.Tree;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** Reads what {@link SnapshotWriter} wrote, and rebuilds the data derived from the tree. */
final class SnapshotReader {
  /** Deeper than any valid path, but shallow enough to prevent a stack overflow. */
  private static final int DEPTH_MAX = 1_024;

  /** Limits preallocation, so that a corrupt count cannot fill the heap. */
  private static final int CAPACITY_MAX = 1_024;

  private final BlockInput blocks;
  private final String writer;
  private final Wire<Session> session;
  private Input in;

  private final TreeSet<Path> perishable = new TreeSet<>();

  /** The previous node's attributes. Siblings often have equal ones, and then share them. */
  private PSortedMap<String, String> attributes = TreePMap.empty();

  SnapshotReader(BlockInput blocks, int format, String writer) throws IOException {
    this.session = format == 1 ? SnapshotWire.SESSION_1 : SnapshotWire.SESSION;
    this.blocks = blocks;
    this.writer = writer;
    this.in = blocks.next(writer);
  }

  State read() throws IOException {
    SnapshotWire.Head head = SnapshotWire.HEAD.read(in);
    SessionTable sessions = sessions();
    PSortedMap<String, Proposer> proposers = proposers();
    Node root = node(null, SnapshotWire.LEAF.read(item()), sessions);
    in.end();
    in = blocks.next(writer);
    in.end();
    return new State(
        head.applied(),
        head.revision(),
        head.timeMillis(),
        new Tree(root, TreePSet.fromSortedSet(perishable)),
        sessions.toMap(),
        proposers,
        head.settings(),
        head.chain());
  }

  private SessionTable sessions() throws IOException {
    long count = in.varint();
    List<Session> sessions = new ArrayList<>(capacity(count));
    for (int i = 0; i < count; i++) {
      Session next = session.read(item());
      if (i > 0 && sessions.get(i - 1).id() >= next.id()) {
        throw outOfOrder(next.id());
      }
      sessions.add(next);
    }
    return new SessionTable(sessions);
  }

  private PSortedMap<String, Proposer> proposers() throws IOException {
    long count = item().varint();
    SortedRun<String, Proposer> run = run(count);
    for (long i = 0; i < count; i++) {
      SnapshotWire.Named named = SnapshotWire.PROPOSER.read(item());
      add(run, named.name(), named.proposer());
    }
    return run.toMap();
  }

  /** Reads a node's descendants and returns the node. The root has no parent. */
  private Node node(@Nullable Path parent, SnapshotWire.Leaf leaf, SessionTable sessions)
      throws IOException {
    if (!leaf.attributes().equals(attributes)) {
      attributes = leaf.attributes();
    }
    PSortedMap<String, String> shared = attributes;
    Path path = parent == null ? Path.ROOT : parent.trustedChild(leaf.name());
    Life life = leaf.stat().life();
    if (life.isPerishable()) {
      perishable.add(path);
    } else if (life instanceof Life.Ephemeral owner && !sessions.own(owner.session(), path)) {
      throw in.damaged(path + " belongs to a session that does not exist");
    }
    SortedRun<String, Node> children = run(leaf.children());
    if (path.depth() >= DEPTH_MAX) {
      throw in.damaged("the tree is deeper than " + DEPTH_MAX);
    }
    for (int i = 0; i < leaf.children(); i++) {
      SnapshotWire.Leaf child = SnapshotWire.LEAF.read(item());
      add(children, child.name(), node(path, child, sessions));
    }
    return Node.assemble(leaf.data(), shared, leaf.stat(), children.toMap());
  }

  /** Returns the input at the next item. An item never crosses a block boundary. */
  private Input item() throws IOException {
    if (in.remaining() == 0) {
      in = blocks.next(writer);
    }
    return in;
  }

  private <K extends Comparable<K>, V> SortedRun<K, V> run(long count) {
    return SortedRun.start(capacity(count));
  }

  private int capacity(long count) {
    if (count < 0) {
      throw in.damaged("negative count " + count);
    }
    return (int) Math.min(count, CAPACITY_MAX);
  }

  private <K extends Comparable<K>, V> void add(SortedRun<K, V> run, K key, V value) {
    if (!run.add(key, value)) {
      throw outOfOrder(key);
    }
  }

  private UnreadableException outOfOrder(Object key) {
    return in.damaged("'" + key + "' is out of order");
  }
}
