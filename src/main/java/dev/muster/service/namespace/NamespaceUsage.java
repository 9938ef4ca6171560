package dev.muster.service.namespace;

import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Configs;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Visibility;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.subscription.Protocols;
import org.jspecify.annotations.Nullable;

/**
 * Counts the items and services of a namespace that the caller has any permission on.
 *
 * @param bytes the used part of the quota; null unless all items are counted
 */
record NamespaceUsage(int items, int services, @Nullable Long bytes, boolean isFiltered) {
  static NamespaceUsage of(Call call, State state, String namespace) {
    // Nacos' console reports the totals to every user.
    boolean countsAll = !call.protocol().equals(Protocols.REST);
    Visibility items =
        countsAll ? Visibility.ALL : call.visibility(null, Addresses.configs(namespace));
    Visibility services =
        countsAll ? Visibility.ALL : call.visibility(null, Addresses.services(namespace));
    return new NamespaceUsage(
        countItems(state, namespace, items),
        countServices(state, namespace, services),
        items.isFiltered() ? null : NamespaceQuota.usedBytes(state, namespace),
        items.isFiltered() || services.isFiltered());
  }

  /** Fails if a count is not the expected one. Null expects any. */
  void require(@Nullable Integer expectedItems, @Nullable Integer expectedServices) {
    if ((expectedItems != null && expectedItems != items)
        || (expectedServices != null && expectedServices != services)) {
      throw new MusterException(
          ErrorCode.REVISION_CONFLICT,
          "The namespace's contents changed: it has %d item(s) and %d service(s) now."
              .formatted(items, services));
    }
  }

  private static int countItems(State state, String namespace, Visibility visibility) {
    if (!visibility.isFiltered()) {
      Node configs = state.tree().find(NamespaceNodes.configs(namespace));
      return configs == null ? 0 : Configs.count(configs);
    }
    return (int)
        ConfigPages.page(state, namespace, "", "", Integer.MAX_VALUE).items().stream()
            .filter(item -> visibility.includesItem(namespace, item.name()))
            .count();
  }

  private static int countServices(State state, String namespace, Visibility visibility) {
    Node services = state.tree().find(NamespaceNodes.services(namespace));
    return services == null
        ? 0
        : visibility.retain(services.children(), name -> Addresses.service(namespace, name)).size();
  }
}
