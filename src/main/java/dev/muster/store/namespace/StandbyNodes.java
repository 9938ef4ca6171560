package dev.muster.store.namespace;

import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.List;

/**
 * Locates what a namespace stores about its role among regions, in {@code
 * /muster/standby/{namespace}}. Bridges write these nodes, and Git sources and webhooks obey them.
 */
public final class StandbyNodes {
  public static final Path ALL = Path.of("/muster/standby");

  /** The attribute of the {@link #demotion} that names the dormant webhooks, on a line each. */
  public static final String WEBHOOKS = "webhooks";

  /** The namespace's attribute that is set once its standby has been promoted. */
  public static final String SUPERSEDED = "superseded";

  /** The child that exists while the namespace follows all of another region. */
  public static final String REPORT = "report";

  /** The child whose JSON has a key in {@code roles} for each followed role. */
  public static final String ACCESS = "access";

  private StandbyNodes() {}

  public static boolean isStandby(State state, String namespace) {
    return state.tree().find(path(namespace).child(REPORT)) != null;
  }

  public static Path path(String namespace) {
    return ALL.child(namespace);
  }

  /** Returns the path of the node that exists while a former primary is a standby. */
  public static Path demotion(String namespace) {
    return path(namespace).child("demotion");
  }

  /** Returns the path of the node that names the commit of the followed region's source. */
  public static Path served(String namespace) {
    return path(namespace).child("served");
  }

  /** Returns whether another region has taken over, so that the namespace refuses changes. */
  public static boolean isSuperseded(State state, String namespace) {
    Node node = NamespaceNodes.find(state, namespace);
    return node != null && node.attributes().containsKey(SUPERSEDED);
  }

  /** Returns whether the namespace's own source must not sync, because another region's does. */
  public static boolean isSourceDormant(State state, String namespace) {
    return isSuperseded(state, namespace) || state.tree().find(demotion(namespace)) != null;
  }

  /** Returns the namespace's own webhooks whose events the followed region delivers instead. */
  public static List<String> dormantWebhooks(State state, String namespace) {
    Node node = state.tree().find(demotion(namespace));
    return node == null ? List.of() : node.attributes().getOrDefault(WEBHOOKS, "").lines().toList();
  }
}
