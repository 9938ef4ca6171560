package org.jgroups.protocols.raft;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.RecordingStateMachine;
import dev.muster.store.raft.log.DurableLog;
import dev.muster.store.raft.log.LogOptions;
import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.spi.Halt;
import dev.muster.store.raft.spi.RaftListener;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.EmptyMessage;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.stack.Protocol;
import org.jgroups.util.ExtendedUUID;
import org.jgroups.util.Util;

/**
 * Runs one stock or guarded RAFT instance without threads or a network. Tests inject its messages
 * and inspect the ones it sends.
 */
final class RaftHarness extends Protocol implements AutoCloseable {
  static final LogOptions LOG_OPTIONS =
      LogOptions.defaults().withFsync(false).withSegmentBytes(4 << 10).withReserveBytes(0);

  private static final AtomicInteger LOGS = new AtomicInteger();

  final RAFT raft;
  final RecordingStateMachine machine = new RecordingStateMachine();
  final List<Message> sent = new ArrayList<>();
  final List<Halt.Reason> halts = new ArrayList<>();
  final List<Throwable> causes = new ArrayList<>();

  Supplier<Map<Address, String>> discovered = Map::of;
  Consumer<Message> wire = sent::add;

  /** Whether the loop runs as soon as a request is queued. */
  boolean automatic = true;

  private RaftHarness(RAFT raft, Address address) {
    this.raft = raft;
    local_addr = address;
    raft.setDownProtocol(this);
    up_prot = raft;
    raft.setAddress(address);
    raft.synchronous(true);
  }

  static Address address(String member) {
    return ExtendedUUID.randomUUID(member).put(RAFT.raft_id_key, Util.stringToBytes(member));
  }

  /** Returns a reproducible address for the member's process with this number. */
  static Address address(String member, long process) {
    return new ExtendedUUID(1, process).put(RAFT.raft_id_key, Util.stringToBytes(member));
  }

  /** Starts the stock protocol on an in-memory log with the given entries. */
  static RaftHarness stock(Address address, String id, List<String> members, LogEntry... entries)
      throws Exception {
    RAFT raft = new RAFT();
    RaftHarness node = new RaftHarness(raft, address);
    raft.raftId(id).members(members).stateMachine(node.machine).maxLogCacheSize(0);
    raft.maxLogSize(64 << 20);
    InMemoryLog log = new InMemoryLog();
    log.init("lab-" + LOGS.incrementAndGet(), Map.of());
    raft.log(log);
    if (entries.length > 0) {
      log.append(1, LogEntries.create(entries));
      log.currentTerm(entries[entries.length - 1].term());
    }
    raft.init();
    raft.start();
    return node;
  }

  static RaftHarness guarded(
      Path directory, Address address, String id, Collection<String> members, LogEntry... entries)
      throws Exception {
    DurableLog log = log(directory);
    if (entries.length > 0) {
      log.append(1, LogEntries.create(entries));
      log.currentTerm(entries[entries.length - 1].term());
    }
    return guarded(log, Abstention.inMemory(false), address, id, members, () -> 0L, (l, t) -> {});
  }

  static RaftHarness guarded(
      DurableLog log,
      Abstention abstention,
      Address address,
      String id,
      Collection<String> members,
      LongSupplier clock,
      RaftListener listener)
      throws Exception {
    return guarded(
        log,
        abstention,
        address,
        id,
        Configuration.initial(members, name -> name + ":1"),
        stored -> {},
        clock,
        listener);
  }

  static RaftHarness guarded(
      DurableLog log,
      Abstention abstention,
      Address address,
      String id,
      Configuration members,
      Consumer<Configuration> store,
      LongSupplier clock,
      RaftListener listener)
      throws Exception {
    GuardedRaft raft =
        new GuardedRaft() {
          @Override
          void onQueued() {
            RaftHarness harness = getDownProtocol();
            if (harness.automatic) {
              harness.inOneIteration(() -> {});
            }
          }
        };
    RaftHarness node = new RaftHarness(raft, address);
    raft.machine(node.machine).clock(clock).tailBytes(64).listener(listener).abstention(abstention);
    raft.halt((reason, message, cause) -> {
      node.halts.add(reason);
      node.causes.add(cause);
    });
    raft.configuration(members, store).raftId(id).log(log);
    raft.maxLogSize(64 << 20);
    raft.init();
    raft.start();
    return node;
  }

  static DurableLog log(Path directory) throws Exception {
    return DurableLog.open(directory, LOG_OPTIONS);
  }

  GuardedRaft guarded() {
    return (GuardedRaft) raft;
  }

  /** Queues requests so that the loop takes them together, and runs it until it is idle. */
  void inOneIteration(Runnable requests) {
    automatic = false;
    requests.run();
    while (!guarded().inbox.isEmpty() && !guarded().isHalted()) {
      iterate();
    }
    automatic = true;
  }

  void iterate() {
    try {
      guarded().loop().runIteration(0);
    } catch (RuntimeException | InterruptedException e) {
      guarded().fail(e);
    }
  }

  void view(long id, Address... members) {
    raft.handleView(new View(members[0], id, List.of(members)));
  }

  void receive(Address from, Message message) {
    raft.up(message.setSrc(from).setDest(local_addr));
  }

  /** Receives a signal from a process that agrees on the voters, generations and identity. */
  void signal(Address from, RaftSignal signal) {
    Message message = new EmptyMessage();
    if (raft instanceof GuardedRaft own && signal.type == RaftSignal.SignalType.PING) {
      var none = Configuration.NONE;
      var announcement = new Announcement(none, none, own.generations.all(), own.identity.own());
      message = new BytesMessage(null, announcement.encode());
    } else if (raft instanceof GuardedRaft own
        && (signal.type == RaftSignal.SignalType.VOTE
            || signal.type == RaftSignal.SignalType.PRE_VOTE)
        && signal.offset == 0) {
      signal.part(own.configurations.votersHash(), signal.size);
    }
    receive(from, message.putHeader(raft.getId(), signal));
  }

  @Override
  public Object down(Message message) {
    message.setSrc(local_addr);
    if (raft instanceof GuardedRaft guarded) {
      checkPublished(guarded, message.getHeader(raft.getId()));
    }
    wire.accept(message);
    return null;
  }

  /** Reads on other threads must never see less than what the member has sent to its peers. */
  private static void checkPublished(GuardedRaft raft, RaftHeader sent) {
    assertTrue(sent.currTerm() <= raft.status().term(), "sent an unpublished term");
    if (sent instanceof AppendEntriesRequest request && raft.leading().getNow(false)) {
      assertTrue(request.leader_commit <= raft.commitIndex(), "reads would miss a commit");
    }
  }

  /** Supplies the addresses that discovery has found. */
  @Override
  public Object down(Event event) {
    return event.getType() == Event.GET_LOGICAL_PHYSICAL_MAPPINGS ? discovered.get() : null;
  }

  /** Returns the signals of this type that were sent to the address. */
  List<RaftSignal> signals(Address to, RaftSignal.SignalType type) {
    return sent.stream()
        .filter(message -> to.equals(message.dest()))
        .map(message -> (Object) message.getHeader(raft.getId()))
        .filter(header -> header instanceof RaftSignal signal && signal.type == type)
        .map(RaftSignal.class::cast)
        .toList();
  }

  @Override
  public void close() {
    raft.stop();
    raft.destroy();
  }
}
