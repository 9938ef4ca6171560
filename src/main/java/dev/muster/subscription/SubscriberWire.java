package dev.muster.subscription;

import dev.muster.store.core.Path;
import dev.muster.store.replicated.PeerBytes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** What the nodes ask each other about subscribers, as {@link PeerBytes}. */
final class SubscriberWire {
  private static final int VERSION = 1;

  private SubscriberWire() {}

  /** What one node asks another. Each is answered in its own way. */
  sealed interface Question {
    Path path();

    record Listed(Path path, int max) implements Question {}

    record Proven(Path path, long since, long revision, long waitMillis) implements Question {}

    record Known(Path path, List<Standing.Key> keys) implements Question {}

    record Confirmed(Path path, String client, long revision) implements Question {}
  }

  static byte[] encode(Question question) {
    return PeerBytes.write(
        VERSION,
        out -> {
          if (question instanceof Question.Listed listed) {
            begin(out, 1, question);
            out.writeInt(listed.max);
          } else if (question instanceof Question.Proven proven) {
            begin(out, 2, question);
            out.writeLong(proven.since);
            out.writeLong(proven.revision);
            out.writeLong(proven.waitMillis);
          } else if (question instanceof Question.Known known) {
            begin(out, 3, question);
            out.writeInt(known.keys.size());
            for (Standing.Key key : known.keys) {
              out.writeUTF(key.client());
              out.writeByte(key.kind().number());
              out.writeUTF(key.query());
            }
          } else if (question instanceof Question.Confirmed confirmed) {
            begin(out, 4, question);
            out.writeUTF(confirmed.client);
            out.writeLong(confirmed.revision);
          }
        });
  }

  private static void begin(DataOutputStream out, int number, Question question)
      throws IOException {
    out.writeByte(number);
    out.writeUTF(question.path().toString());
  }

  static Question question(byte[] bytes) {
    return PeerBytes.read(
        VERSION,
        bytes,
        in -> {
          int number = in.readUnsignedByte();
          Path path = Path.of(in.readUTF());
          return switch (number) {
            case 1 -> new Question.Listed(path, in.readInt());
            case 2 -> new Question.Proven(path, in.readLong(), in.readLong(), in.readLong());
            case 3 -> new Question.Known(path, keys(in));
            case 4 -> new Question.Confirmed(path, in.readUTF(), in.readLong());
            default -> throw new IllegalArgumentException("Unknown peer request type " + number);
          };
        });
  }

  private static List<Standing.Key> keys(DataInputStream in) throws IOException {
    int count = in.readInt();
    List<Standing.Key> keys = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      keys.add(new Standing.Key(in.readUTF(), Kind.of(in.readByte()), in.readUTF()));
    }
    return keys;
  }

  // ---- answers

  /**
   * Some subscribers, and two numbers: how many there are, and how many there was no room for. All
   * answers but that to a confirmation are of this form.
   */
  static byte[] encode(List<Standing> standings, int total, int notKept) {
    return PeerBytes.write(
        VERSION,
        out -> {
          out.writeInt(total);
          out.writeInt(notKept);
          out.writeInt(standings.size());
          for (Standing each : standings) {
            write(out, each);
          }
        });
  }

  private static void write(DataOutputStream out, Standing standing) throws IOException {
    ClientIdentity identity = standing.identity();
    String client = identity.client();
    out.writeUTF(client == null ? "" : client);
    out.writeUTF(identity.address());
    out.writeUTF(identity.agent());
    out.writeByte(standing.kind().number());
    out.writeUTF(standing.query());
    out.writeLong(standing.confirmed());
    out.writeLong(standing.told());
    out.writeBoolean(standing.connected());
    out.writeLong(standing.heardMillisAgo());
  }

  /**
   * Reads what {@link #encode(List, int, int)} wrote.
   *
   * @param node whose answer it is
   */
  static Subscribers.Listing standings(byte[] bytes, String node) {
    return PeerBytes.read(
        VERSION,
        bytes,
        in -> {
          int total = in.readInt();
          int notKept = in.readInt();
          int count = in.readInt();
          List<Standing> standings = new ArrayList<>();
          for (int i = 0; i < count; i++) {
            standings.add(standing(in, node));
          }
          return new Subscribers.Listing(standings, total, notKept);
        });
  }

  private static Standing standing(DataInputStream in, String node) throws IOException {
    String client = in.readUTF();
    return new Standing(
        new ClientIdentity(client.isEmpty() ? null : client, in.readUTF(), in.readUTF()),
        Kind.of(in.readByte()),
        in.readUTF(),
        in.readLong(),
        in.readLong(),
        in.readBoolean(),
        in.readLong(),
        node);
  }

  static byte[] encode(boolean yes) {
    return PeerBytes.write(VERSION, out -> out.writeBoolean(yes));
  }

  static boolean isYes(byte[] bytes) {
    return PeerBytes.read(VERSION, bytes, DataInputStream::readBoolean);
  }
}
