package dev.muster.config.check;

import dev.muster.config.application.process.ProcessIndex;
import dev.muster.config.effective.layer.ClientSpec;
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
  private SearchIndex loaded = SearchIndex.EMPTY;
  private @Nullable Node items;

  /** The revision of the namespace's settings, which affect every search. */
  private long settingsRevision;

  public FailingReads(String namespace, Secrets secrets) {
    this.namespace = namespace;
    this.secrets = secrets;
  }

  /** Returns why each fails, as the end of a sentence that names no item and quotes none. */
  public Map<ClientSpec, String> find(State state) {
    Set<ClientSpec> running =
        ProcessIndex.of(state, namespace).all().stream()
            .flatMap(process -> RunningReads.requestsOf(process, namespace))
            .collect(Collectors.toSet());
    forgetOutdated(state, running);
    var source = LayerSource.withSecretValues(state, namespace, secrets);
    for (ClientSpec request : running) {
      if (!loaded.contains(request)) {
        load(source, request);
      }
    }
    return Map.copyOf(reasons);
  }

  private void forgetOutdated(State state, Set<ClientSpec> running) {
    Node settings = NamespaceNodes.find(state, namespace);
    long settingsNow = settings == null ? 0 : settings.stat().modifiedRevision();
    Node itemsNow = LabelView.of(state, namespace).tree().find(NamespaceNodes.configs(namespace));
    Set<ClientSpec> outdated = new HashSet<>(loaded.searches().keySet());
    if (settingsNow == settingsRevision) {
      outdated.removeAll(running);
      for (ItemWrite write : ItemWrite.between(items, itemsNow, Integer.MAX_VALUE)) {
        loaded.dependingOn(write.item()).forEach(outdated::add);
      }
    }
    for (ClientSpec request : outdated) {
      loaded = loaded.without(request);
      reasons.remove(request);
    }
    settingsRevision = settingsNow;
    items = itemsNow;
  }

  private void load(LayerSource source, ClientSpec request) {
    var load = new Load(source, request, rollout -> false);
    MusterException failure = load.failure();
    if (failure instanceof SecretException) {
      return; // This node's keys are at fault, which can end without a write.
    }
    loaded = loaded.with(request, List.of(load));
    // A label that one of the client's repositories no longer has is meant to get a 404.
    if (failure != null && failure.code() != ErrorCode.NOT_FOUND) {
      reasons.put(request, Breakages.reason(failure.code()));
    }
  }
}
