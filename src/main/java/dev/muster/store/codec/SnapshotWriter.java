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
  interface BlockSink {
    void accept(byte[] content, int length) throws IOException;
  }

  private final BlockSink blocks;
  private final Output out = new Output(2 * BLOCK_BYTES);

  private SnapshotWriter(BlockSink blocks) {
    this.blocks = blocks;
  }

  static void write(State state, BlockSink blocks) throws IOException {
    SnapshotWriter writer = new SnapshotWriter(blocks);
    writer.writeState(state);
    writer.flush();
  }

  private void writeState(State state) throws IOException {
    SnapshotWire.HEAD.write(out, SnapshotWire.Head.of(state));
    out.varint(state.sessions().size());
    for (Session session : state.sessions().values()) {
      SnapshotWire.SESSION.write(out, session);
      flushIfFull();
    }
    out.varint(state.proposers().size());
    for (Map.Entry<String, Proposer> proposer : state.proposers().entrySet()) {
      SnapshotWire.PROPOSER.write(
          out, new SnapshotWire.NamedProposer(proposer.getKey(), proposer.getValue()));
      flushIfFull();
    }
    writeNode("", state.tree().root());
  }

  private void writeNode(String name, Node node) throws IOException {
    SnapshotWire.NODE.write(out, SnapshotWire.NodeRecord.of(name, node));
    flushIfFull();
    if (!node.children().isEmpty()) {
      for (Map.Entry<String, Node> child : node.children().entrySet()) {
        writeNode(child.getKey(), child.getValue());
      }
    }
  }

  private void flushIfFull() throws IOException {
    if (out.size() >= BLOCK_BYTES) {
      flush();
    }
  }

  private void flush() throws IOException {
    if (out.size() > 0) {
      blocks.accept(out.buffer(), out.size());
      out.clear();
    }
  }
}
