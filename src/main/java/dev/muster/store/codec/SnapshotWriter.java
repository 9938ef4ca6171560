package dev.muster.store.codec;

import dev.muster.store.core.Node;
import dev.muster.store.core.Proposer;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import java.io.IOException;
import java.util.Map;

/**
 * Writes a state's {@link SnapshotWire items} in blocks of whole items. Block boundaries depend
 * only on the items, so equal states produce equal blocks.
 */
final class SnapshotWriter {
  private static final int BLOCK_BYTES = 64 << 10;

  /** Receives the blocks in order. The array is reused after the call returns. */
  interface Blocks {
    void accept(byte[] content, int length) throws IOException;
  }

  private final Blocks blocks;
  private final Output out = new Output(2 * BLOCK_BYTES);

  private SnapshotWriter(Blocks blocks) {
    this.blocks = blocks;
  }

  static void write(State state, Blocks blocks) throws IOException {
    SnapshotWriter writer = new SnapshotWriter(blocks);
    writer.state(state);
    writer.passOn();
  }

  private void state(State state) throws IOException {
    SnapshotWire.HEAD.write(out, SnapshotWire.Head.of(state));
    out.varint(state.sessions().size());
    for (Session session : state.sessions().values()) {
      SnapshotWire.SESSION.write(out, session);
      itemEnds();
    }
    out.varint(state.proposers().size());
    for (Map.Entry<String, Proposer> proposer : state.proposers().entrySet()) {
      SnapshotWire.PROPOSER.write(
          out, new SnapshotWire.Named(proposer.getKey(), proposer.getValue()));
      itemEnds();
    }
    node("", state.tree().root());
  }

  private void node(String name, Node node) throws IOException {
    SnapshotWire.LEAF.write(out, SnapshotWire.Leaf.of(name, node));
    itemEnds();
    if (!node.children().isEmpty()) {
      for (Map.Entry<String, Node> child : node.children().entrySet()) {
        node(child.getKey(), child.getValue());
      }
    }
  }

  private void itemEnds() throws IOException {
    if (out.size() >= BLOCK_BYTES) {
      passOn();
    }
  }

  private void passOn() throws IOException {
    if (out.size() > 0) {
      blocks.accept(out.buffer(), out.size());
      out.clear();
    }
  }
}
