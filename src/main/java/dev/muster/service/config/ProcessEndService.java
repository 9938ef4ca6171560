package dev.muster.service.config;

import dev.muster.access.permission.Verb;
import dev.muster.config.application.process.ProcessMark;
import dev.muster.config.application.process.ProcessRecorder;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.config.denial.ProcessOwnership;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;

/** Lets a client declare that its process has ended, so that nothing waits for its silence. */
@Singleton
public class ProcessEndService {
  private final ReplicatedStore store;
  private final ProcessRecorder recorder;
  private final ProcessOwnership ownership;

  ProcessEndService(ReplicatedStore store, ProcessRecorder recorder, ProcessOwnership ownership) {
    this.store = store;
    this.recorder = recorder;
    this.ownership = ownership;
  }

  public record EndDeclared(String client) {}

  /**
   * Marks the client's records, without waiting for that write. A short job's record may still be
   * queued, so the queue is written first.
   */
  public Uni<Versioned<EndDeclared>> end(Call call, String namespace, String client) {
    return call.perform(Action.PROCESS_END)
        .requiringWithin(Verb.READ, Addresses.configs(NamespaceChecks.requireName(namespace)))
        .submit(
            recorder::flushQueued,
            _ -> {
              ownership.require(call, namespace, client);
              ProcessMark.END.add(store, namespace, client, ProcessMark.DECLARED);
              return Versioned.at(store.local().revision(), new EndDeclared(client));
            });
  }
}
