package dev.muster.bridge.engine;

import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.hash.Sha256;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The attribute that ties an instance to the pod that registered it. It is the only trace that a
 * bridge leaves on an instance other than its own copies, so the engine removes it when the bridge
 * is deleted or selects other pods.
 *
 * @param owner the bridge that watches the pod, as {@link #ownerOf} names it
 * @param endpoint the instance's address and port at the time. An instance that changes them is
 *     another process.
 */
public record PodBinding(String owner, String uid, String endpoint) {
  private static final String ATTRIBUTE = "pod";
  private static final int TRANSACTION_INSTANCES_MAX = 250;
  private static final int DIGEST_CHARS = 12;

  public static @Nullable PodBinding of(Node instance) {
    String text = instance.attributes().get(ATTRIBUTE);
    String[] parts = text == null ? null : text.split(" ", 3);
    return parts == null ? null : new PodBinding(parts[0], parts[1], parts[2]);
  }

  /** Returns a name for the bridge that changes with its API server and with what it selects. */
  public static String ownerOf(Bridge bridge) {
    String selection =
        bridge.settings().services() + bridge.settings().kubernetes().labelSelector();
    String digest = Sha256.hex(Bytes.utf8(selection).array()).substring(0, DIGEST_CHARS);
    return bridge.definition().id()
        + "/"
        + bridge.definition().target().generation()
        + "/"
        + digest;
  }

  /** Returns the owners whose bindings are valid in a namespace. */
  public static Set<String> owners(State state, String namespace) {
    return Bridge.list(state, namespace).stream()
        .filter(bridge -> !bridge.definition().deleted())
        .map(PodBinding::ownerOf)
        .collect(Collectors.toSet());
  }

  /**
   * Returns the changes that set or remove an instance's binding.
   *
   * @param stopping why the instance must not receive traffic, or null if it may
   */
  public static List<Change> write(
      Path path, Node node, @Nullable PodBinding binding, @Nullable String stopping) {
    var attributes =
        binding == null
            ? node.attributes().minus(ATTRIBUTE)
            : node.attributes()
                .plus(ATTRIBUTE, String.join(" ", binding.owner, binding.uid, binding.endpoint));
    return List.of(
        new Change.Require(Guard.asRead(path, node)),
        new Change.SetAttributes(path, InstanceStatus.withStopping(attributes, stopping)));
  }

  /**
   * Commits the writes of as many instances as fit into a transaction, and returns whether all were
   * applied. Blocks.
   */
  public static boolean commit(SyncContext context, Bridge bridge, List<List<Change>> writes) {
    List<Change> changes =
        writes.stream().limit(TRANSACTION_INSTANCES_MAX).flatMap(List::stream).toList();
    return changes.isEmpty()
        || (context.commit(bridge, changes) && writes.size() <= TRANSACTION_INSTANCES_MAX);
  }

  /**
   * Removes the bindings without a valid owner from the bridge's namespace, which returns their
   * instances to traffic. Blocks.
   *
   * @return false if some remain for the next pass
   */
  static boolean releaseOrphans(SyncContext context, Bridge bridge) {
    State state = context.store().local();
    Set<String> owners = owners(state, bridge.namespace());
    Path services = InstanceKey.SERVICES.child(bridge.namespace());
    List<List<Change>> writes = new ArrayList<>();
    for (var service : bridge.services(state).entrySet()) {
      for (var instance : InstanceKey.instances(service.getValue()).entrySet()) {
        PodBinding binding = of(instance.getValue());
        if (binding != null && !owners.contains(binding.owner)) {
          Path path = services.child(service.getKey()).child(instance.getKey());
          writes.add(write(path, instance.getValue(), null, null));
        }
      }
    }
    return commit(context, bridge, writes);
  }
}
