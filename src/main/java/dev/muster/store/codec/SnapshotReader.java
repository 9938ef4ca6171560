package dev.muster.store.codec;

import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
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

  private final TreeSet<Path> expirable = new TreeSet<>();

  /** The previous node's attributes. Siblings often have equal ones, and then share them. */
  private PSortedMap<String, String> attributes = TreePMap.empty();

  SnapshotReader(BlockInput blocks, int format, String writer) throws IOException {
    this.session = format == 1 ? SnapshotWire.SESSION_V1 : SnapshotWire.SESSION;
    this.blocks = blocks;
    this.writer = writer;
    this.in = blocks.next(writer);
  }

  State read() throws IOException {
    SnapshotWire.Head head = SnapshotWire.HEAD.read(in);
    SessionTable sessions = sessions();
    PSortedMap<String, Proposer> proposers = proposers();
    Node root = node(null, SnapshotWire.NODE.read(nextItem()), sessions);
    in.expectEnd();
    in = blocks.next(writer);
    in.expectEnd();
    return new State(
        head.applied(),
        head.revision(),
        head.timeMillis(),
        new Tree(root, TreePSet.fromSortedSet(expirable)),
        sessions.toMap(),
        proposers,
        head.settings(),
        head.chain());
  }

  private SessionTable sessions() throws IOException {
    long count = in.varint();
    List<Session> sessions = new ArrayList<>(capacity(count));
    for (int i = 0; i < count; i++) {
      Session next = session.read(nextItem());
      if (i > 0 && sessions.get(i - 1).id() >= next.id()) {
        throw outOfOrder(next.id());
      }
      sessions.add(next);
    }
    return new SessionTable(sessions);
  }

  private PSortedMap<String, Proposer> proposers() throws IOException {
    long count = nextItem().varint();
    SortedMapBuilder<String, Proposer> builder = new SortedMapBuilder<>(capacity(count));
    for (long i = 0; i < count; i++) {
      SnapshotWire.NamedProposer named = SnapshotWire.PROPOSER.read(nextItem());
      add(builder, named.name(), named.proposer());
    }
    return builder.toMap();
  }

  /** Reads a node's descendants and returns the node. The root has no parent. */
  private Node node(
      @Nullable Path parent, SnapshotWire.NodeRecord nodeRecord, SessionTable sessions)
      throws IOException {
    if (!nodeRecord.attributes().equals(attributes)) {
      attributes = nodeRecord.attributes();
    }
    PSortedMap<String, String> shared = attributes;
    Path path = parent == null ? Path.ROOT : parent.trustedChild(nodeRecord.name());
    NodeLifetime lifetime = nodeRecord.stat().lifetime();
    if (lifetime.isExpirable()) {
      expirable.add(path);
    } else if (lifetime instanceof NodeLifetime.Ephemeral owner
        && !sessions.addEphemeral(owner.session(), path)) {
      throw in.damaged(path + " belongs to a session that does not exist");
    }
    SortedMapBuilder<String, Node> children =
        new SortedMapBuilder<>(capacity(nodeRecord.children()));
    if (path.depth() >= DEPTH_MAX) {
      throw in.damaged("the tree is deeper than " + DEPTH_MAX);
    }
    for (int i = 0; i < nodeRecord.children(); i++) {
      SnapshotWire.NodeRecord child = SnapshotWire.NODE.read(nextItem());
      add(children, child.name(), node(path, child, sessions));
    }
    return Node.assemble(nodeRecord.data(), shared, nodeRecord.stat(), children.toMap());
  }

  /** Returns the input at the next item. An item never crosses a block boundary. */
  private Input nextItem() throws IOException {
    if (in.remaining() == 0) {
      in = blocks.next(writer);
    }
    return in;
  }

  private int capacity(long count) {
    if (count < 0) {
      throw in.damaged("negative count " + count);
    }
    return (int) Math.min(count, CAPACITY_MAX);
  }

  private <K extends Comparable<K>, V> void add(SortedMapBuilder<K, V> builder, K key, V value) {
    if (!builder.add(key, value)) {
      throw outOfOrder(key);
    }
  }

  private UnreadableException outOfOrder(Object key) {
    return in.damaged("'" + key + "' is out of order");
  }
}
