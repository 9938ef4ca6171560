package dev.muster.service.search;

import dev.muster.config.ConfigLimits;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Content;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.service.Addresses;
import dev.muster.service.Cursor;
import dev.muster.service.RequestLimits;
import dev.muster.service.Visibility;
import dev.muster.service.search.SearchService.InstanceMatch;
import dev.muster.service.search.SearchService.SearchPage;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects one page of search results. It scans each namespace's items and then its instances,
 * until the page is full or a scan limit is reached.
 *
 * <p>A position is {@code namespace/configs/item} or {@code namespace/services/service/id}. Only
 * readable entries count towards the limits, so a cursor never reveals another entry's name.
 */
final class SearchScan {
  private static final String CONFIGS = "configs";
  private static final String SERVICES = "services";
  private static final int BATCH_ITEMS = 500;

  private final State state;
  private final SearchTerm term;
  private final Visibility visibility;
  private final Cursor cursor;
  private final List<ItemMatch> items = new ArrayList<>();
  private final List<InstanceMatch> instances = new ArrayList<>();
  private String position = "";
  private int scanned;
  private long scannedBytes;

  SearchScan(State state, SearchTerm term, Visibility visibility, Cursor cursor) {
    this.state = state;
    this.term = term;
    this.visibility = visibility;
    this.cursor = cursor;
  }

  /** Scans the namespaces, which must be sorted, from the cursor's position. */
  SearchPage run(List<String> namespaces) {
    String[] start = (cursor.after().isEmpty() ? "//" : cursor.after()).split("/", 3);
    if (start.length < 3) {
      throw Cursor.invalid();
    }
    for (String namespace : namespaces) {
      int order = namespace.compareTo(start[0]);
      if (order < 0) {
        continue;
      }
      String after = order == 0 ? start[2] : "";
      boolean isComplete =
          (order == 0 && start[1].equals(SERVICES))
              ? scanInstances(namespace, after)
              : scanItems(namespace, after) && scanInstances(namespace, "");
      if (!isComplete) {
        return new SearchPage(items, instances, cursor.next(position), visibility.flag());
      }
    }
    return new SearchPage(items, instances, null, visibility.flag());
  }

  /** Returns false if the page ended before the last item. */
  private boolean scanItems(String namespace, String afterName) {
    boolean canReadAll = visibility.includes(Addresses.configs(namespace));
    var batch = new ConfigPages.Page(List.of(), afterName, true);
    while (batch.more()) {
      batch = ConfigPages.page(state, namespace, "", batch.last(), BATCH_ITEMS);
      for (ConfigPages.Item item : batch.items()) {
        if (!canReadAll && !visibility.includesItem(namespace, item.name())) {
          continue;
        }
        if (!advance(item.node(), namespace, CONFIGS, item.name())) {
          return false;
        }
        ItemMatch match = ItemMatch.find(term, namespace, item.name(), Content.of(item.node()));
        if (match != null) {
          items.add(match);
        }
      }
    }
    return true;
  }

  /** Returns false if the page ended before the last instance. */
  private boolean scanInstances(String namespace, String afterPath) {
    String[] after = (afterPath + "/").split("/", -1);
    var services = state.tree().children(NamespaceNodes.services(namespace));
    for (var service : services.tailMap(after[0], true).entrySet()) {
      String name = service.getKey();
      if (!visibility.includesService(namespace, name)) {
        continue;
      }
      String afterId = name.equals(after[0]) ? after[1] : "";
      for (var entry : InstanceKey.instances(service.getValue(), afterId).entrySet()) {
        if (!advance(entry.getValue(), namespace, SERVICES, name, entry.getKey())) {
          return false;
        }
        Excerpt address = term.find(hostAndPort(StoredInstance.of(entry.getValue()).instance()));
        if (address != null) {
          instances.add(new InstanceMatch(namespace, name, entry.getKey(), address));
        }
      }
    }
    return true;
  }

  /** Moves to an entry, or returns false if the page must end before it. */
  private boolean advance(Node entry, String... path) {
    if (items.size() + instances.size() == cursor.limit()
        || scanned == ConfigLimits.PAGE_SCAN_MAX
        || scannedBytes + entry.data().length() > RequestLimits.SEARCH_BYTES_MAX) {
      return false;
    }
    scanned++;
    scannedBytes += entry.data().length();
    position = String.join("/", path);
    return true;
  }

  private static String hostAndPort(Instance instance) {
    String host = instance.address();
    if (instance.port() == 0) {
      return host;
    }
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + instance.port();
  }
}
