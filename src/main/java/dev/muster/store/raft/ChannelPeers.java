package dev.muster.store.raft;

import dev.muster.store.replicated.Peers;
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
import java.util.function.Consumer;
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
final class ChannelPeers implements Peers, Receiver {
  private static final Logger LOG = Logger.getLogger(ChannelPeers.class);

  /** Forwards an entry to the leader. */
  static final int PROPOSE = 1;

  /** Reports that the sender is not the leader or is overloaded, so the entry must be resent. */
  static final int REJECTED = 2;

  /** A log index and the sender's state hash at that index. */
  static final int CHECKPOINT = 3;

  /** Requests the receiver's state hash at a log index. */
  static final int CHECKPOINT_ASKED = 4;

  static final int QUESTION = 5;

  static final int ANSWER = 6;

  /** The sender's heap capacity and supported features. */
  static final int CAPABILITIES = 7;

  private final Map<Integer, BiConsumer<Address, byte[]>> handlers = new ConcurrentHashMap<>();
  private final Executor executor;
  private final String self;
  private final Function<Address, @Nullable String> names;
  private final Questions questions;
  private volatile SortedMap<String, Address> present = new TreeMap<>();
  private volatile Predicate<String> isMember = name -> true;
  private volatile @Nullable JChannel channel;
  private volatile RaftListener.@Nullable Leader leader;

  /** The executor handles responses, and messages that this node sends to itself. */
  ChannelPeers(Executor executor, String self, Function<Address, @Nullable String> names) {
    this.executor = executor;
    this.self = self;
    this.names = names;
    this.questions = new Questions(this::send, executor);
    on(QUESTION, questions::asked);
    on(ANSWER, questions::answered);
  }

  void channel(JChannel newChannel) {
    channel = newChannel;
    newChannel.setReceiver(this);
  }

  /** Hides nodes that share the channel without being members from {@link #up}. */
  void restrictTo(Predicate<String> members) {
    isMember = members;
  }

  void leader(RaftListener.@Nullable Leader newLeader) {
    leader = newLeader;
  }

  /** Sets the handler of a message type. It runs on a JGroups thread and must not block. */
  void on(int kind, BiConsumer<Address, byte[]> handler) {
    handlers.put(kind, handler);
  }

  @Override
  public void onMessage(Topic topic, Consumer<byte[]> handler) {
    on(topic.number(), (sender, content) -> handler.accept(content));
  }

  @Override
  public boolean toLeader(Topic topic, byte[] message) {
    RaftListener.Leader current = leader;
    return current != null && send(current.address(), topic.number(), message);
  }

  @Override
  public String self() {
    return self;
  }

  @Override
  public SortedSet<String> up() {
    return present.keySet().stream()
        .filter(isMember.or(self::equals))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  public CompletableFuture<byte[]> ask(
      String node, Topic topic, byte[] question, Duration timeout) {
    return questions.ask(node, present.get(node), topic, question, timeout);
  }

  @Override
  public void onQuestion(Topic topic, Function<byte[], CompletableFuture<byte[]>> handler) {
    questions.on(topic, handler);
  }

  @Override
  public void viewAccepted(View view) {
    SortedMap<String, Address> named = new TreeMap<>();
    for (Address member : view.getMembers()) {
      String name = names.apply(member);
      if (name != null) {
        named.put(name, member);
      }
    }
    present = named;
    questions.present(Set.copyOf(view.getMembers()));
  }

  /** Sends a message. Returns false if the channel is closed or the send fails locally. */
  boolean send(Address receiver, int kind, byte[] content) {
    JChannel open = channel;
    if (open == null) {
      return false;
    }
    if (receiver.equals(open.getAddress())) {
      executor.execute(() -> handle(receiver, kind, content));
      return true;
    }
    return send(open, receiver, kind, content);
  }

  void sendToOthers(Iterable<Address> others, int kind, byte[] content) {
    JChannel open = channel;
    if (open != null) {
      for (Address member : others) {
        if (!member.equals(open.getAddress())) {
          send(open, member, kind, content);
        }
      }
    }
  }

  private static boolean send(JChannel channel, Address receiver, int kind, byte[] content) {
    byte[] framed = new byte[content.length + 1];
    framed[0] = (byte) kind;
    System.arraycopy(content, 0, framed, 1, content.length);
    try {
      Message message = new BytesMessage(receiver, framed);
      if (kind == QUESTION || kind == ANSWER) {
        // Requests are few, bounded and unordered, so they skip ordering and flow control.
        message.setFlag(Message.Flag.OOB, Message.Flag.NO_FC);
      } else if (kind != PROPOSE) {
        // These are small and may be sent by the thread that receives credits, which must not
        // block.
        message.setFlag(Message.Flag.NO_FC);
      }
      channel.send(message);
      return true;
    } catch (Exception failed) {
      LOG.debugf("Failed to send to %s: %s", receiver, failed.getMessage());
      return false;
    }
  }

  @Override
  public void receive(Message message) {
    byte[] array = message.getArray();
    int offset = message.getOffset();
    int length = message.getLength();
    if (array == null || length < 1) {
      return;
    }
    handle(message.getSrc(), array[offset], Arrays.copyOfRange(array, offset + 1, offset + length));
  }

  private void handle(Address sender, int kind, byte[] content) {
    BiConsumer<Address, byte[]> handler = handlers.get(kind);
    if (handler == null) {
      // A newer version may send types that this one does not know.
      LOG.debugf("Ignored a message of unknown kind %d from %s", kind, sender);
      return;
    }
    try {
      handler.accept(sender, content);
    } catch (RuntimeException malformed) {
      LOG.warnf("Ignored a malformed message of kind %d from %s: %s", kind, sender, malformed);
    }
  }
}
