package dev.muster.config.check;

import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.secret.SecretException;
import dev.muster.config.secret.Secrets;
import dev.muster.error.MusterException;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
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

  /** The configurations that this node's keys could not decrypt. That can end without a write. */
  private final Set<ClientSpec> undecrypted = new HashSet<>();

  private @Nullable RunningReads reads;

  /** The revision of the namespace's settings, which affect every search. */
  private long settingsRevision;

  public FailingReads(String namespace, Secrets secrets) {
    this.namespace = namespace;
    this.secrets = secrets;
  }

  /** Returns why each fails, as the end of a sentence that names no item and quotes none. */
  public Map<ClientSpec, String> find(State state) {
    Node settings = NamespaceNodes.find(state, namespace);
    long settingsNow = settings == null ? 0 : settings.stat().modifiedRevision();
    if (reads == null || settingsNow != settingsRevision) {
      reads = RunningReads.empty(state, namespace);
      settingsRevision = settingsNow;
    }
    var source = new LayerSource(state, namespace, secrets, item -> null);
    Set<ClientSpec> repeated = Set.copyOf(undecrypted);
    undecrypted.clear();
    RunningReads now = reads.at(state, repeated, request -> load(source, request));
    reads = now;
    reasons.keySet().removeIf(request -> !now.contains(request));
    return reasons.entrySet().stream()
        .filter(failure -> now.hasProcess(failure.getKey()))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  private RunningReads.Search load(LayerSource source, ClientSpec request) {
    var load = new Load(source, request, rollout -> false);
    MusterException failure = load.failure();
    reasons.remove(request);
    if (failure instanceof SecretException) {
      undecrypted.add(request);
    } else if (failure != null && load.isBroken()) {
      reasons.put(request, Breakages.reason(failure.code()));
    }
    var search = RunningReads.Search.of(request, List.of(load));
    // A write that can break nothing may still repair something.
    return failure == null ? search : new RunningReads.Search(search.stems(), true);
  }
}
