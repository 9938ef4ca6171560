package dev.muster.store.raft.peer;

import dev.muster.store.replicated.peer.Peers;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.View;
import org.jspecify.annotations.Nullable;

/** Sends non-Raft messages over the JGroups channel: one type byte, then the payload. */
public final class ChannelPeers implements Peers, Receiver {
  private static final Logger LOG = Logger.getLogger(ChannelPeers.class);

  /** Forwards an entry to the leader. */
  public static final int PROPOSE = 1;

  /** Reports that the sender is not the leader or is overloaded, so the entry must be resent. */
  public static final int REJECTED = 2;

  /** A log index and the sender's state hash at that index. */
  public static final int CHECKPOINT = 3;

  /** Requests the receiver's state hash at a log index. */
  public static final int CHECKPOINT_REQUEST = 4;

  static final int REQUEST = 5;

  static final int RESPONSE = 6;

  /** The sender's heap capacity and supported features. It precedes the sender's admission. */
  public static final int CAPABILITIES = 7;

  /** The sender's wall clock and its copy of the cluster's steady clock. */
  public static final int CLOCK = 8;

  private final Map<Integer, BiConsumer<Address, byte[]>> handlers = new ConcurrentHashMap<>();
  private final Executor executor;
  private final String self;
  private final Function<Address, @Nullable String> memberNameOf;
  private final PeerRequests requests;
  private volatile SortedMap<String, Address> addressesInView = new TreeMap<>();
  private volatile Predicate<String> isMember = name -> true;
  private volatile Predicate<Address> isAdmitted = address -> true;
  private volatile @Nullable JChannel channel;

  /** The executor handles responses, and messages that this node sends to itself. */
  public ChannelPeers(
      Executor executor, String self, Function<Address, @Nullable String> memberNameOf) {
    this.executor = executor;
    this.self = self;
    this.memberNameOf = memberNameOf;
    this.requests = new PeerRequests(this, executor);
    register(REQUEST, requests::onRequest);
    register(RESPONSE, requests::onResponse);
  }

  public void setChannel(JChannel newChannel) {
    channel = newChannel;
    newChannel.setReceiver(this);
  }

  /** Hides nodes that share the channel without being members from {@link #reachable}. */
  public void restrictTo(Predicate<String> members) {
    isMember = members;
  }

  /** Drops the messages of all other processes, and hides them from {@link #reachable}. */
  public void admitOnly(Predicate<Address> processes) {
    isAdmitted = processes;
  }

  /** Sets the handler of a message type. It runs on a JGroups thread and must not block. */
  public void register(int type, BiConsumer<Address, byte[]> handler) {
    handlers.put(type, handler);
  }

  @Override
  public String self() {
    return self;
  }

  @Override
  public SortedSet<String> reachable() {
    return addressesInView.entrySet().stream()
        .filter(node -> node.getKey().equals(self) || isAdmitted.test(node.getValue()))
        .map(Map.Entry::getKey)
        .filter(isMember.or(self::equals))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  public CompletableFuture<byte[]> request(
      String node, Topic topic, byte[] request, Duration timeout) {
    return requests.send(node, addressesInView.get(node), topic, request, timeout);
  }

  @Override
  public void onRequest(Topic topic, Function<byte[], CompletableFuture<byte[]>> handler) {
    requests.register(topic, handler);
  }

  @Override
  public void viewAccepted(View view) {
    SortedMap<String, Address> byName = new TreeMap<>();
    for (Address member : view.getMembers()) {
      String name = memberNameOf.apply(member);
      if (name != null) {
        byName.put(name, member);
      }
    }
    addressesInView = byName;
    requests.onViewChange(Set.copyOf(view.getMembers()));
  }

  /** Sends a message. Returns false if the channel is closed or the send fails locally. */
  public boolean send(Address receiver, int type, byte[] payload) {
    JChannel current = channel;
    if (current == null) {
      return false;
    }
    if (receiver.equals(current.getAddress())) {
      executor.execute(() -> handle(receiver, type, payload));
      return true;
    }
    byte[] framed = new byte[payload.length + 1];
    framed[0] = (byte) type;
    System.arraycopy(payload, 0, framed, 1, payload.length);
    try {
      Message message = new BytesMessage(receiver, framed);
      if (type != PROPOSE) {
        // These are bounded, and their sender may be the thread that receives flow control credits.
        message.setFlag(Message.Flag.NO_FC);
      }
      if (type == REQUEST && !PeerRequests.isQuick(payload)) {
        message.setFlag(Message.Flag.OOB); // Handled on a pool, where it cannot delay Raft.
      }
      current.send(message);
      return true;
    } catch (Exception e) {
      LOG.debugf("Failed to send to %s: %s", receiver, e.getMessage());
      return false;
    }
  }

  public void sendToOthers(Iterable<Address> members, int type, byte[] payload) {
    JChannel current = channel;
    for (Address member : members) {
      if (current != null && !member.equals(current.getAddress())) {
        send(member, type, payload);
      }
    }
  }

  @Override
  public void receive(Message message) {
    byte[] array = message.getArray();
    int offset = message.getOffset();
    int length = message.getLength();
    if (array == null
        || length < 1
        || (array[offset] != CAPABILITIES && !isAdmitted.test(message.getSrc()))) {
      return;
    }
    handle(message.getSrc(), array[offset], Arrays.copyOfRange(array, offset + 1, offset + length));
  }

  private void handle(Address sender, int type, byte[] payload) {
    BiConsumer<Address, byte[]> handler = handlers.get(type);
    if (handler == null) {
      // A newer version may send types that this one does not know.
      LOG.debugf("Ignored a message of unknown kind %d from %s", type, sender);
      return;
    }
    try {
      handler.accept(sender, payload);
    } catch (RuntimeException e) {
      LOG.warnf("Ignored a malformed message of kind %d from %s: %s", type, sender, e);
    }
  }
}
