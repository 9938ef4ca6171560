package dev.muster.store.raft;

import dev.muster.service.discovery.PublicCatalog.Snapshot;
import dev.muster.store.raft.spi.IndexedStateMachine;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A state machine that records each applied entry with its index. */
public final class RecordingStateMachine implements IndexedStateMachine {
  public record Line(long index, String text) {}

  private final List<Line> lines = new ArrayList<>();
  private String failingText;
  private long index;

  /** Makes applying this text throw. */
  public void failOn(String text) {
    failingText = text;
  }

  @Override
  public synchronized void setIndex(long index) {
    this.index = index;
  }

  @Override
  public synchronized byte[] apply(
      byte[] buffer, int offset, int length, boolean serializeResponse) {
    String text = new String(buffer, offset, length, StandardCharsets.UTF_8);
    if (text.equals(failingText)) {
      throw new IllegalStateException("cannot apply " + text);
    }
    lines.add(new Line(index, text));
    return new byte[0];
  }

  /** A first entry such as "cluster-1" is the identity. */
  @Override
  public synchronized String clusterIdentity() {
    return !lines.isEmpty() && lines.get(0).text.startsWith("cluster-") ? lines.get(0).text : "";
  }

  @Override
  public synchronized Snapshot snapshot() {
    List<Line> copy = List.copyOf(lines);
    return out -> {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      DataOutputStream data = new DataOutputStream(bytes);
      data.writeInt(copy.size());
      for (Line line : copy) {
        data.writeLong(line.index);
        byte[] text = line.text.getBytes(StandardCharsets.UTF_8);
        data.writeInt(text.length);
        data.write(text);
      }
      bytes.writeTo(out);
    };
  }

  @Override
  public synchronized void readContentFrom(DataInput data) throws IOException {
    lines.clear();

    int count = data.readInt();
    for (int i = 0; i < count; i++) {
      long at = data.readLong();
      byte[] text = new byte[data.readInt()];
      data.readFully(text);
      lines.add(new Line(at, new String(text, StandardCharsets.UTF_8)));
    }
  }

  public synchronized List<Line> lines() {
    return List.copyOf(lines);
  }

  public synchronized List<Line> last(int count) {
    return List.copyOf(lines.subList(Math.max(0, lines.size() - count), lines.size()));
  }

  public synchronized int size() {
    return lines.size();
  }

  public List<String> texts() {
    return lines().stream().map(Line::text).toList();
  }
}
