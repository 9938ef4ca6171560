package dev.muster.config.application.process;

import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** A node's recorder of processes and the leader's reaper, which run only when a test says so. */
public final class ManualProcesses {
  private final ProcessRecorder recorder;
  private long rounds;
  private final JobRunner reaper;
  public final Contacts contacts;
  private long nowMillis;
  private Consumer<BiConsumer<String, String>> watching = add -> {};

  /** If false, the node that has all clients misses the timeout of the leader's query. */
  public boolean nodeResponds = true;

  public ManualProcesses(ReplicatedStore store) {
    this.contacts = new Contacts(store.clock()::millis);
    this.recorder = new ProcessRecorder(store);
    this.reaper =
        new JobRunner(
            store,
            Runnable::run,
            leadership ->
                new ProcessReaper(
                    leadership, new RegisteredInstances(), this::presence, () -> nowMillis));
  }

  public void begin(LeaderTerm term) {
    reaper.begin(term);
  }

  public void record(String namespace, Identity identity, Reading reading) {
    recorder.record(namespace, identity, reading, true);
  }

  /** Records a read that does not show by itself that its client is a process. */
  public void recordUnnamed(String namespace, Identity identity, Reading reading) {
    if (recorder.isKnown(namespace, identity.client())) {
      record(namespace, identity, reading);
    } else {
      recorder.recordSingleRead(namespace, identity, reading);
    }
  }

  public void flush() {
    recorder.flush().join();
  }

  /** Runs a round of the reaper, in which the given clients have a waiting request. */
  public void reap(long termMillis, String namespace, List<String> connected) {
    watching = add -> connected.forEach(client -> add.accept(namespace, client));
    nowMillis = termMillis;
    reaper.tick(++rounds * ProcessReaper.ROUND_MILLIS);
  }

  private CompletableFuture<Presence> presence() {
    byte[] response = Presence.respond(0, recorder, watching);
    var presence = new Presence(nodeResponds ? List.of(response) : List.of(), 0, nodeResponds);
    return CompletableFuture.completedFuture(contacts.add(presence));
  }
}
