package dev.muster.subscription;

import dev.muster.store.replicated.PeerBytes;
import dev.muster.store.replicated.Peers;
import dev.muster.subscription.Client.Latest;
import dev.muster.subscription.Client.Piece;
import dev.muster.subscription.ListenedPage.Line;
import dev.muster.subscription.ListenedPage.Spot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the nodes ask each other about listeners, as {@link PeerBytes}. */
final class ListenerWire {
  private static final int VERSION = 1;

  /** So many names of clients are a question at most. */
  static final int NAMES_MAX =
      Peers.QUESTION_BYTES_MAX / (SubscriberLimits.CLIENT_LENGTH_MAX + 2) - 1;

  /** What is variable ends here, so that what is not still fits. */
  private static final int ANSWER_BYTES = Peers.ANSWER_BYTES_MAX - (64 << 10);

  private ListenerWire() {}

  /** What one node asks another. */
  sealed interface Question {
    /** The node answers from this revision on. */
    long revision();

    record OfItem(String path, int max, long revision) implements Question {}

    record Listened(ListenedPage.Wish wish, long revision) implements Question {}

    record OfClients(Client.Wish wish, long revision) implements Question {}

    /** These clients are on the asking node now. */
    record Arrived(List<String> clients) implements Question {
      @Override
      public long revision() {
        return 0;
      }
    }
  }

  private static void maybe(DataOutputStream out, @Nullable String text) throws IOException {
    out.writeBoolean(text != null);
    if (text != null) {
      out.writeUTF(text);
    }
  }

  private static @Nullable String maybe(DataInputStream in) throws IOException {
    return in.readBoolean() ? in.readUTF() : null;
  }

  // ---- questions

  static byte[] encode(Question question) {
    return PeerBytes.write(
        VERSION,
        out -> {
          if (question instanceof Question.OfItem ofItem) {
            out.writeByte(1);
            out.writeLong(ofItem.revision);
            out.writeUTF(ofItem.path);
            out.writeInt(ofItem.max);
          } else if (question instanceof Question.Listened listened) {
            out.writeByte(2);
            out.writeLong(listened.revision);
            write(out, listened.wish);
          } else if (question instanceof Question.OfClients ofClients) {
            out.writeByte(3);
            out.writeLong(ofClients.revision);
            maybe(out, ofClients.wish.search());
            out.writeBoolean(ofClients.wish.behind());
            out.writeInt(ofClients.wish.limit());
          } else if (question instanceof Question.Arrived arrived) {
            out.writeByte(4);
            out.writeLong(arrived.revision());
            out.writeInt(arrived.clients.size());
            for (String client : arrived.clients) {
              out.writeUTF(client);
            }
          }
        });
  }

  private static void write(DataOutputStream out, ListenedPage.Wish wish) throws IOException {
    out.writeUTF(wish.folder());
    out.writeUTF(wish.prefix());
    Spot after = wish.after();
    maybe(out, after == null ? null : after.name());
    out.writeBoolean(after != null && after.isPrefix());
    out.writeInt(wish.limit());
  }

  static Question question(byte[] bytes) {
    return PeerBytes.read(
        VERSION,
        bytes,
        in -> {
          int number = in.readUnsignedByte();
          long revision = in.readLong();
          return switch (number) {
            case 1 -> new Question.OfItem(in.readUTF(), in.readInt(), revision);
            case 2 -> new Question.Listened(pageWish(in), revision);
            case 3 ->
                new Question.OfClients(
                    new Client.Wish(maybe(in), in.readBoolean(), in.readInt()), revision);
            case 4 -> new Question.Arrived(texts(in));
            default -> throw new IllegalArgumentException("Unknown peer request type " + number);
          };
        });
  }

  private static ListenedPage.Wish pageWish(DataInputStream in) throws IOException {
    String folder = in.readUTF();
    String prefix = in.readUTF();
    String after = maybe(in);
    boolean isPrefix = in.readBoolean();
    return new ListenedPage.Wish(
        folder, prefix, after == null ? null : new Spot(after, isPrefix), in.readInt());
  }

  private static List<String> texts(DataInputStream in) throws IOException {
    int count = in.readInt();
    List<String> texts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      texts.add(in.readUTF());
    }
    return texts;
  }

  // ---- who somebody is

  private static void write(DataOutputStream out, ClientIdentity identity) throws IOException {
    maybe(out, identity.client());
    out.writeUTF(identity.address());
    out.writeUTF(identity.agent());
  }

  private static ClientIdentity identity(DataInputStream in) throws IOException {
    return new ClientIdentity(maybe(in), in.readUTF(), in.readUTF());
  }

  // ---- answers; none tells of silent nodes

  static byte[] encode(ItemListeners listeners) {
    return PeerBytes.write(
        VERSION,
        out -> {
          out.writeInt(listeners.total());
          out.writeInt(listeners.behind());
          out.writeInt(listeners.notKept());
          out.writeInt(listeners.some().size());
          for (ItemListeners.One each : listeners.some()) {
            Standing standing = each.standing();
            write(out, standing.identity());
            out.writeByte(standing.kind().number());
            out.writeUTF(standing.query());
            out.writeLong(standing.confirmed());
            out.writeLong(standing.told());
            out.writeBoolean(standing.connected());
            out.writeLong(standing.heardMillisAgo());
            out.writeBoolean(each.behind());
            out.writeInt(each.prefixLength());
          }
        });
  }

  static ItemListeners ofItem(byte[] bytes, String node) {
    return PeerBytes.read(
        VERSION,
        bytes,
        in -> {
          int total = in.readInt();
          int behind = in.readInt();
          int notKept = in.readInt();
          int count = in.readInt();
          List<ItemListeners.One> some = new ArrayList<>();
          for (int i = 0; i < count; i++) {
            Standing standing =
                new Standing(
                    identity(in),
                    Kind.of(in.readByte()),
                    in.readUTF(),
                    in.readLong(),
                    in.readLong(),
                    in.readBoolean(),
                    in.readLong(),
                    node);
            some.add(new ItemListeners.One(standing, in.readBoolean(), in.readInt()));
          }
          return new ItemListeners(some, total, behind, notKept, Collections.emptySortedSet());
        });
  }

  /** Names may be long: a page that does not fit ends early. */
  static byte[] encode(ListenedPage page) {
    return PeerBytes.write(
        VERSION,
        out -> {
          out.writeInt(page.notKept());
          boolean more = page.more();
          for (Line line : page.lines()) {
            if (out.size() > ANSWER_BYTES) {
              more = true;
              break;
            }
            out.writeBoolean(true);
            out.writeUTF(line.spot().name());
            out.writeBoolean(line.spot().isPrefix());
            out.writeInt(line.listeners());
            out.writeInt(line.behind());
          }
          out.writeBoolean(false);
          out.writeBoolean(more);
        });
  }

  static ListenedPage page(byte[] bytes) {
    return PeerBytes.read(
        VERSION,
        bytes,
        in -> {
          int notKept = in.readInt();
          List<Line> lines = new ArrayList<>();
          while (in.readBoolean()) {
            Spot spot = new Spot(in.readUTF(), in.readBoolean());
            lines.add(new Line(spot, in.readInt(), in.readInt()));
          }
          return new ListenedPage(lines, in.readBoolean(), notKept, Collections.emptySortedSet());
        });
  }

  /** Each client has its share of the room; what it follows is told as far as that goes. */
  static byte[] encode(Clients clients) {
    return PeerBytes.write(
        VERSION,
        out -> {
          out.writeInt(clients.total());
          out.writeInt(clients.notKept());
          int count = clients.some().size();
          out.writeInt(count);
          for (int i = 0; i < count; i++) {
            Client client = clients.some().get(i);
            write(out, client);
            for (Piece piece : client.some()) {
              if (out.size() > (long) ANSWER_BYTES * (i + 1) / count) {
                break;
              }
              out.writeBoolean(true);
              out.writeByte(piece.sort().number());
              out.writeUTF(piece.path());
              out.writeLong(piece.revision());
              out.writeLong(piece.current());
              out.writeBoolean(piece.behind());
            }
            out.writeBoolean(false);
          }
        });
  }

  private static void write(DataOutputStream out, Client client) throws IOException {
    write(out, client.identity());
    out.writeByte(client.standing().kind().number());
    out.writeLong(client.standing().heardMillisAgo());
    out.writeBoolean(client.connected());
    out.writeInt(client.follows());
    out.writeInt(client.behind());
    out.writeLong(client.oldest());
  }

  static Clients clients(byte[] bytes, String node) {
    return PeerBytes.read(
        VERSION,
        bytes,
        in -> {
          int total = in.readInt();
          int notKept = in.readInt();
          int count = in.readInt();
          List<Client> some = new ArrayList<>();
          for (int i = 0; i < count; i++) {
            some.add(client(in, node));
          }
          return new Clients(some, total, notKept, Collections.emptySortedSet());
        });
  }

  private static Client client(DataInputStream in, String node) throws IOException {
    Latest latest = new Latest(identity(in), Kind.of(in.readByte()), node, in.readLong());
    return new Client(
        latest, in.readBoolean(), in.readInt(), in.readInt(), in.readLong(), pieces(in));
  }

  private static List<Piece> pieces(DataInputStream in) throws IOException {
    List<Piece> pieces = new ArrayList<>();
    while (in.readBoolean()) {
      pieces.add(
          new Piece(
              Client.Sort.of(in.readByte()),
              in.readUTF(),
              in.readLong(),
              in.readLong(),
              in.readBoolean()));
    }
    return pieces;
  }
}
