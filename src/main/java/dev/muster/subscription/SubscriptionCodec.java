package dev.muster.subscription;

import dev.muster.access.permission.Address;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.peer.PeerCodec;
import dev.muster.store.replicated.peer.Peers;
import dev.muster.store.replicated.peer.Peers.Topic;
import dev.muster.subscription.ClientSummary.ClientFilter;
import dev.muster.subscription.ClientSummary.LastSeen;
import dev.muster.subscription.ClientSummary.TargetType;
import dev.muster.subscription.ClientSummary.Watch;
import dev.muster.subscription.ListenerCounts.Count;
import dev.muster.subscription.ListenerCounts.PageRequest;
import dev.muster.subscription.ListenerCounts.Target;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the requests between nodes, passes them to the receiver's registry, and encodes the
 * responses. The layouts are released and must not change.
 *
 * <p>Every message starts with a version byte, and a request continues with a type byte. On the
 * {@code SUBSCRIBERS} topic the service's path follows, and an empty name marks an anonymous
 * client. On the {@code LISTENERS} topic the minimum revision follows, and names are optional
 * strings. A list either starts with its size, or has true before each element and ends with false.
 */
final class SubscriptionCodec {
  static final int ARRIVALS_PER_REQUEST =
      Peers.REQUEST_BYTES_MAX / (SubscriberLimits.CLIENT_LENGTH_MAX + 2) - 1;

  private static final int VERSION = 1;

  /** Responses are truncated at this size, which leaves space for the fields that must follow. */
  private static final int TRUNCATE_BYTES = Peers.RESPONSE_BYTES_MAX - (64 << 10);

  // Request types on the SUBSCRIBERS topic.
  private static final int LIST = 1;
  private static final int UNCONFIRMED = 2;
  private static final int LOOK_UP = 3;
  private static final int CONFIRM = 4;
  private static final int UNSUBSCRIBE = 5;

  /** Its path is the parent of a namespace's services. */
  private static final int CALLED = 6;

  // Request types on the LISTENERS topic.
  private static final int ITEM = 1;
  private static final int COUNTS = 2;
  private static final int CLIENTS = 3;
  private static final int ARRIVALS = 4;
  private static final int CONSUMERS = 5;

  /** Like {@link #CLIENTS}, followed by the addresses that the caller may see. */
  private static final int CLIENTS_IN_SCOPE = 6;

  /** Encoded as 1, 2 and 3. */
  private static final List<TargetType> TARGET_TYPES =
      List.of(TargetType.ITEM, TargetType.PREFIX, TargetType.SERVICE);

  /** A request, and a decoder that takes a response and the name of the node that sent it. */
  record Request<R>(Topic topic, Supplier<byte[]> bytes, BiFunction<byte[], String, R> decoder) {}

  private interface ResponseReader<R> {
    R read(DataInputStream in, String node) throws IOException;
  }

  private SubscriptionCodec() {}

  static Request<SubscriptionListing<SubscriberStatus>> subscribers(Path service, int limit) {
    return request(LIST, service, out -> out.writeInt(limit), SubscriptionCodec::readSubscribers);
  }

  static Request<SubscriptionListing<SubscriberStatus>> unconfirmed(
      ClusterSubscriptions.DrainCheck check, long waitMillis) {
    PeerCodec.Writer body =
        out -> {
          out.writeLong(check.createdRevision());
          out.writeLong(check.revision());
          out.writeLong(waitMillis);
        };
    return request(UNCONFIRMED, check.service(), body, SubscriptionCodec::readSubscribers);
  }

  static Request<SubscriptionListing<SubscriberStatus>> lookUp(
      Path service, List<SubscriberStatus.Key> keys) {
    PeerCodec.Writer body =
        out -> {
          out.writeInt(keys.size());
          for (SubscriberStatus.Key key : keys) {
            out.writeUTF(key.client());
            writeKind(out, key.kind());
            out.writeUTF(key.query());
          }
        };
    return request(LOOK_UP, service, body, SubscriptionCodec::readSubscribers);
  }

  static Request<Boolean> confirm(Path service, String client, long revision) {
    PeerCodec.Writer body =
        out -> {
          out.writeUTF(client);
          out.writeLong(revision);
        };
    return request(CONFIRM, service, body, (in, node) -> in.readBoolean());
  }

  static Request<Boolean> unsubscribe(Path service, String client) {
    return request(
        UNSUBSCRIBE, service, out -> out.writeUTF(client), (in, node) -> in.readBoolean());
  }

  static Request<List<String>> calledServices(Path services) {
    return request(CALLED, services, out -> {}, (in, node) -> readList(in, data -> in.readUTF()));
  }

  static CompletableFuture<byte[]> serveSubscribers(byte[] request, SubscriptionRegistry registry) {
    return PeerCodec.read(VERSION, request, in -> serveSubscribers(in, registry));
  }

  private static CompletableFuture<byte[]> serveSubscribers(
      DataInputStream in, SubscriptionRegistry registry) throws IOException {
    int type = in.readUnsignedByte();
    Path service = Path.of(in.readUTF());
    return switch (type) {
      case LIST ->
          CompletableFuture.completedFuture(
              encodeSubscribers(registry.list(service, in.readInt())));
      case UNCONFIRMED -> {
        var check = new ClusterSubscriptions.DrainCheck(service, in.readLong(), in.readLong());
        yield registry
            .unconfirmed(check, in.readLong())
            .thenApply(SubscriptionCodec::encodeSubscribers);
      }
      case LOOK_UP -> {
        var keys =
            readList(
                in, data -> new SubscriberStatus.Key(in.readUTF(), readKind(in), in.readUTF()));
        yield CompletableFuture.completedFuture(encodeSubscribers(registry.lookUp(service, keys)));
      }
      case UNSUBSCRIBE -> {
        boolean found = registry.unsubscribe(service, in.readUTF());
        yield CompletableFuture.completedFuture(
            PeerCodec.write(VERSION, out -> out.writeBoolean(found)));
      }
      case CALLED -> {
        List<String> names = registry.table.calledServices(service.toString());
        yield CompletableFuture.completedFuture(
            PeerCodec.write(VERSION, out -> writeNames(out, names)));
      }
      case CONFIRM -> {
        String client = in.readUTF();
        long revision = in.readLong();
        yield registry
            .isCommitted(revision)
            .thenApply(committed -> committed && registry.confirm(service, client, revision))
            .thenApply(found -> PeerCodec.write(VERSION, out -> out.writeBoolean(found)));
      }
      default -> throw new IllegalArgumentException("Unknown peer request type " + type);
    };
  }

  static Request<SubscriptionListing<ListenerStatus>> listeners(
      long minRevision, Path item, int limit) {
    PeerCodec.Writer body =
        out -> {
          out.writeUTF(item.toString());
          out.writeInt(limit);
        };
    return request(ITEM, minRevision, body, SubscriptionCodec::readListeners);
  }

  static Request<ListenerCounts> counts(long minRevision, PageRequest page) {
    Target after = page.after();
    PeerCodec.Writer body =
        out -> {
          out.writeUTF(page.folder());
          out.writeUTF(page.prefix());
          writeOptional(out, after == null ? null : after.name());
          out.writeBoolean(after != null && after.isPrefix());
          out.writeInt(page.limit());
        };
    return request(COUNTS, minRevision, body, (in, node) -> readCounts(in));
  }

  static Request<SubscriptionListing<ClientSummary>> clients(
      long minRevision, ClientFilter filter) {
    PeerCodec.Writer body =
        out -> {
          writeOptional(out, filter.search());
          out.writeBoolean(filter.onlyBehind());
          out.writeInt(filter.limit());
          if (!filter.scope().isAll()) {
            out.writeInt(filter.scope().granted().size());
            for (Address address : filter.scope().granted()) {
              out.writeUTF(address.toString());
            }
          }
        };
    int type = filter.scope().isAll() ? CLIENTS : CLIENTS_IN_SCOPE;
    return request(type, minRevision, body, SubscriptionCodec::readClients);
  }

  static Request<SubscriptionListing<ServiceConsumer>> consumers(Path services) {
    PeerCodec.Writer body = out -> out.writeUTF(services + "/");
    return request(CONSUMERS, 0, body, (in, node) -> ServiceConsumer.read(in));
  }

  /** Announces clients that now poll the sender. The response is empty, without a version byte. */
  static Request<Boolean> arrivals(List<String> clients) {
    var bytes = request(ARRIVALS, 0, out -> writeNames(out, clients), (in, node) -> true).bytes;
    return new Request<>(Topic.LISTENERS, bytes, (response, node) -> true);
  }

  private static void writeNames(DataOutputStream out, List<String> names) throws IOException {
    out.writeInt(names.size());
    for (String name : names) {
      out.writeUTF(name);
    }
  }

  static CompletableFuture<byte[]> serveListeners(byte[] request, SubscriptionRegistry registry) {
    return PeerCodec.read(VERSION, request, in -> serveListeners(in, registry));
  }

  private static CompletableFuture<byte[]> serveListeners(
      DataInputStream in, SubscriptionRegistry registry) throws IOException {
    int type = in.readUnsignedByte();
    long minRevision = in.readLong();
    ClientTable table = registry.table;
    WatchSet listeners = table.all(Role.LISTENER);
    return switch (type) {
      case ITEM -> {
        String item = in.readUTF();
        int limit = in.readInt();
        yield registry.scan(
            minRevision,
            view -> encodeListeners(ListenerScan.listeners(listeners, view, item, limit)));
      }
      case COUNTS -> {
        var page = new PageRequest(in.readUTF(), in.readUTF(), readAfter(in), in.readInt());
        yield registry.scan(
            minRevision, view -> encodeCounts(ListenerScan.counts(listeners, view, page)));
      }
      case CLIENTS, CLIENTS_IN_SCOPE -> {
        var filter =
            new ClientFilter(
                readOptional(in),
                in.readBoolean(),
                in.readInt(),
                type == CLIENTS
                    ? WatchScope.ALL
                    : new WatchScope(readList(in, data -> Address.parse(in.readUTF()))));
        yield registry.scan(
            minRevision,
            view ->
                encodeClients(ClientScan.clients(table, registry.connections.get(), view, filter)));
      }
      case CONSUMERS -> {
        String prefix = in.readUTF();
        yield registry.scan(
            minRevision,
            view ->
                PeerCodec.write(
                    VERSION,
                    ServiceConsumer.writer(ServiceConsumer.scan(table, prefix), TRUNCATE_BYTES)));
      }
      case ARRIVALS ->
          registry.markMoved(readList(in, data -> in.readUTF())).thenApply(done -> new byte[0]);
      default -> throw new IllegalArgumentException("Unknown peer request type " + type);
    };
  }

  private static <R> Request<R> request(
      int type, Path service, PeerCodec.Writer body, ResponseReader<R> reader) {
    return request(Topic.SUBSCRIBERS, type, out -> out.writeUTF(service.toString()), body, reader);
  }

  private static <R> Request<R> request(
      int type, long minRevision, PeerCodec.Writer body, ResponseReader<R> reader) {
    return request(Topic.LISTENERS, type, out -> out.writeLong(minRevision), body, reader);
  }

  private static <R> Request<R> request(
      Topic topic,
      int type,
      PeerCodec.Writer header,
      PeerCodec.Writer body,
      ResponseReader<R> reader) {
    PeerCodec.Writer message =
        out -> {
          out.writeByte(type);
          header.write(out);
          body.write(out);
        };
    return new Request<>(
        topic,
        () -> PeerCodec.write(VERSION, message),
        (bytes, node) -> PeerCodec.read(VERSION, bytes, in -> reader.read(in, node)));
  }

  private static byte[] encodeSubscribers(SubscriptionListing<SubscriberStatus> listing) {
    return PeerCodec.write(
        VERSION,
        out -> {
          writeInts(out, listing.total(), listing.untracked(), listing.entries().size());
          for (SubscriberStatus status : listing.entries()) {
            String client = status.identity().client();
            out.writeUTF(client == null ? "" : client);
            writeStatus(out, status);
          }
        });
  }

  private static SubscriptionListing<SubscriberStatus> readSubscribers(
      DataInputStream in, String node) throws IOException {
    int total = in.readInt();
    int untracked = in.readInt();
    var entries = readList(in, data -> readStatus(in, in.readUTF(), node));
    return SubscriptionListing.ofNode(entries, total, 0, untracked);
  }

  private static byte[] encodeListeners(SubscriptionListing<ListenerStatus> listing) {
    return PeerCodec.write(
        VERSION,
        out -> {
          writeInts(
              out,
              listing.total(),
              listing.behind(),
              listing.untracked(),
              listing.entries().size());
          for (ListenerStatus listener : listing.entries()) {
            writeOptional(out, listener.status().identity().client());
            writeStatus(out, listener.status());
            out.writeBoolean(listener.behind());
            out.writeInt(listener.prefixLength());
          }
        });
  }

  private static SubscriptionListing<ListenerStatus> readListeners(DataInputStream in, String node)
      throws IOException {
    int total = in.readInt();
    int behind = in.readInt();
    int untracked = in.readInt();
    var entries =
        readList(
            in,
            data ->
                new ListenerStatus(
                    readStatus(in, readOptional(in), node), in.readBoolean(), in.readInt()));
    return SubscriptionListing.ofNode(entries, total, behind, untracked);
  }

  /** Encodes a page, and ends it early if long names make it too large. */
  private static byte[] encodeCounts(ListenerCounts page) {
    return PeerCodec.write(
        VERSION,
        out -> {
          out.writeInt(page.untracked());
          int written = 0;
          while (written < page.counts().size() && out.size() <= TRUNCATE_BYTES) {
            Count count = page.counts().get(written++);
            out.writeBoolean(true);
            out.writeUTF(count.target().name());
            out.writeBoolean(count.target().isPrefix());
            writeInts(out, count.listeners(), count.behind());
          }
          out.writeBoolean(false);
          out.writeBoolean(page.hasMore() || written < page.counts().size());
        });
  }

  private static ListenerCounts readCounts(DataInputStream in) throws IOException {
    int untracked = in.readInt();
    List<Count> counts = new ArrayList<>();
    while (in.readBoolean()) {
      counts.add(new Count(new Target(in.readUTF(), in.readBoolean()), in.readInt(), in.readInt()));
    }
    return new ListenerCounts(counts, in.readBoolean(), untracked, new TreeSet<>());
  }

  private static @Nullable Target readAfter(DataInputStream in) throws IOException {
    String name = readOptional(in);
    boolean isPrefix = in.readBoolean();
    return name == null ? null : new Target(name, isPrefix);
  }

  /** Encodes all clients, and truncates each one's sample to an equal part of the size limit. */
  static byte[] encodeClients(SubscriptionListing<ClientSummary> listing) {
    return PeerCodec.write(
        VERSION,
        out -> {
          int size = listing.entries().size();
          writeInts(out, listing.total(), listing.untracked(), size);
          for (int i = 0; i < size; i++) {
            writeClient(out, listing.entries().get(i), (long) TRUNCATE_BYTES * (i + 1) / size);
          }
          // Pairs of index and protocol come last.
          for (int i = 0; i < size; i++) {
            out.writeInt(i);
            out.writeUTF(listing.entries().get(i).identity().protocol());
          }
        });
  }

  private static void writeClient(DataOutputStream out, ClientSummary client, long truncateBytes)
      throws IOException {
    writeOptional(out, client.identity().client());
    out.writeUTF(client.identity().address());
    out.writeUTF(client.identity().agent());
    writeKind(out, client.lastSeen().kind());
    out.writeLong(client.lastSeen().idleMillis());
    out.writeBoolean(client.connected());
    writeInts(out, client.watching(), client.behind());
    out.writeLong(client.oldestRevision());
    for (int i = 0; i < client.sample().size() && out.size() <= truncateBytes; i++) {
      Watch watch = client.sample().get(i);
      out.writeBoolean(true);
      out.writeByte(TARGET_TYPES.indexOf(watch.type()) + 1);
      out.writeUTF(watch.path());
      out.writeLong(watch.revision());
      out.writeLong(watch.current());
      out.writeBoolean(watch.behind());
    }
    out.writeBoolean(false);
  }

  private static SubscriptionListing<ClientSummary> readClients(DataInputStream in, String node)
      throws IOException {
    int total = in.readInt();
    int untracked = in.readInt();
    List<ClientSummary> clients = readList(in, data -> readClient(in, node));
    while (in.available() > 0) {
      int i = in.readInt();
      clients.set(i, clients.get(i).withProtocol(in.readUTF()));
    }
    return SubscriptionListing.ofNode(clients, total, 0, untracked);
  }

  private static ClientSummary readClient(DataInputStream in, String node) throws IOException {
    var identity = new ClientIdentity(readOptional(in), in.readUTF(), in.readUTF());
    var lastSeen = new LastSeen(identity, readKind(in), node, in.readLong());
    return new ClientSummary(
        lastSeen, in.readBoolean(), in.readInt(), in.readInt(), in.readLong(), readSample(in));
  }

  private static List<Watch> readSample(DataInputStream in) throws IOException {
    List<Watch> sample = new ArrayList<>();
    while (in.readBoolean()) {
      int number = in.readByte();
      // A type added by a newer release is read as an item.
      TargetType type =
          TARGET_TYPES.get(number >= 1 && number <= TARGET_TYPES.size() ? number - 1 : 0);
      sample.add(new Watch(type, in.readUTF(), in.readLong(), in.readLong(), in.readBoolean()));
    }
    return sample;
  }

  /** Writes everything after the client's name, which each topic encodes in its own way. */
  private static void writeStatus(DataOutputStream out, SubscriberStatus status)
      throws IOException {
    out.writeUTF(status.identity().address());
    out.writeUTF(status.identity().agent());
    writeKind(out, status.kind());
    out.writeUTF(status.query());
    out.writeLong(status.confirmed());
    out.writeLong(status.sent());
    out.writeBoolean(status.connected());
    out.writeLong(status.idleMillis());
  }

  private static SubscriberStatus readStatus(
      DataInputStream in, @Nullable String client, String node) throws IOException {
    var id = new ClientIdentity("".equals(client) ? null : client, in.readUTF(), in.readUTF());
    WatchKind kind = readKind(in);
    String query = in.readUTF();
    return new SubscriberStatus(
        id, kind, query, in.readLong(), in.readLong(), in.readBoolean(), in.readLong(), node);
  }

  private static void writeKind(DataOutputStream out, WatchKind kind) throws IOException {
    out.writeByte(
        switch (kind) {
          case POLL -> 1;
          case STREAM -> 2;
          case READ -> 3;
        });
  }

  private static WatchKind readKind(DataInputStream in) throws IOException {
    return switch (in.readByte()) {
      case 2 -> WatchKind.STREAM;
      case 3 -> WatchKind.READ;
      default -> WatchKind.POLL;
    };
  }

  static void writeOptional(DataOutputStream out, @Nullable String text) throws IOException {
    out.writeBoolean(text != null);
    if (text != null) {
      out.writeUTF(text);
    }
  }

  static @Nullable String readOptional(DataInputStream in) throws IOException {
    return in.readBoolean() ? in.readUTF() : null;
  }

  private static void writeInts(DataOutputStream out, int... values) throws IOException {
    for (int value : values) {
      out.writeInt(value);
    }
  }

  static <T> List<T> readList(DataInputStream in, PeerCodec.Reader<T> element) throws IOException {
    List<T> list = new ArrayList<>();
    for (int remaining = in.readInt(); remaining > 0; remaining--) {
      list.add(element.read(in));
    }
    return list;
  }
}
