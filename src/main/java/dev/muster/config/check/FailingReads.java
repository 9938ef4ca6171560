package dev.muster.config.check;

import dev.muster.config.application.process.ClientIndex;
import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ProcessIndex;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.label.LabelView;
import dev.muster.config.secret.SecretException;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the published configurations of one namespace that running processes read, and that fail to
 * load. Each call loads only those that are new, or that a write since the previous call may have
 * changed. Not thread-safe, and for a worker.
 */
public final class FailingReads {
  private final String namespace;
  private final Secrets secrets;
  private final Map<ClientSpec, String> reasons = new HashMap<>();
  private ProcessIndex processes = ProcessIndex.EMPTY;
  private ClientIndex<ClientSpec> running;
  private SearchIndex loaded = SearchIndex.EMPTY;

  /** The requests to load, if a process still makes them. */
  private final Set<ClientSpec> due = new HashSet<>();

  private @Nullable Node items;

  /** The revision of the namespace's settings, which affect every search. */
  private long settingsRevision;

  public FailingReads(String namespace, Secrets secrets) {
    this.namespace = namespace;
    this.secrets = secrets;
    this.running = new ClientIndex<>(process -> RunningReads.requestsOf(process, namespace));
  }

  /** Returns why each fails, as the end of a sentence that names no item and quotes none. */
  public Map<ClientSpec, String> find(State state) {
    followProcesses(state);
    followItems(state);
    var source = new LayerSource(state, namespace, secrets, item -> null);
    for (ClientSpec request : List.copyOf(due)) {
      loaded = loaded.without(request);
      reasons.remove(request);
      if (running.get(request).isEmpty() || load(source, request)) {
        due.remove(request);
      }
    }
    return Map.copyOf(reasons);
  }

  /** Finds the requests that have got their first process, or have lost their last one. */
  private void followProcesses(State state) {
    ProcessIndex now = ProcessIndex.of(state, namespace);
    Set<ClientSpec> touched = new HashSet<>();
    for (String client : now.changedClients(processes)) {
      List<ClientProcess> before = processes.ofClient(client);
      running = running.update(client, before, now.ofClient(client));
      Stream.concat(before.stream(), now.ofClient(client).stream())
          .flatMap(running.keys())
          .forEach(touched::add);
    }
    processes = now;
    touched.removeIf(request -> loaded.contains(request) && !running.get(request).isEmpty());
    due.addAll(touched);
  }

  /** Finds the requests that the writes since the previous call may have broken or repaired. */
  private void followItems(State state) {
    Node settings = NamespaceNodes.find(state, namespace);
    long settingsNow = settings == null ? 0 : settings.stat().modifiedRevision();
    Node itemsNow = LabelView.of(state, namespace).tree().find(NamespaceNodes.configs(namespace));
    if (settingsNow == settingsRevision) {
      for (ItemWrite write : ItemWrite.between(items, itemsNow, Integer.MAX_VALUE)) {
        // A write that breaks nothing may still repair something.
        if (!reasons.isEmpty()
            || !loaded.isUnaffectedBy(write, ParsedItemCache.SHARED.inlineReaders())) {
          loaded.dependingOn(write.item()).forEach(due::add);
        }
      }
    } else {
      due.addAll(loaded.searches().keySet());
    }
    settingsRevision = settingsNow;
    items = itemsNow;
  }

  /** Returns false if this node's keys are at fault, which can end without a write. */
  private boolean load(LayerSource source, ClientSpec request) {
    var load = new Load(source, request, rollout -> false);
    MusterException failure = load.failure();
    if (failure instanceof SecretException) {
      return false;
    }
    loaded = loaded.with(request, List.of(load));
    // A label that one of the client's repositories no longer has is meant to get a 404.
    if (failure != null && failure.code() != ErrorCode.NOT_FOUND) {
      reasons.put(request, Breakages.reason(failure.code()));
    }
    return true;
  }
}
