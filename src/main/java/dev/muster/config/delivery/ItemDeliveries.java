package dev.muster.config.delivery;

import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Looks up clients in the delivery records that an item has in one state. Not thread-safe.
 *
 * <p>One application's processes must not cause all records of a shared item to be indexed. So the
 * first lookups search every page, and an index is built once they have cost as much as it does.
 */
public final class ItemDeliveries {
  /** A lookup of one client costs about as much as indexing this many records. */
  private static final int LOOKUP_RECORDS = 10;

  private final List<ParsedPage> pages;
  private int lookupsLeft;
  private @Nullable Map<String, List<DeliveryRecord>> index;

  public ItemDeliveries(State state, String namespace, String item) {
    pages = Deliveries.pages(state, namespace, item, 0);
    lookupsLeft = pages.stream().mapToInt(ParsedPage::size).sum() / LOOKUP_RECORDS;
  }

  /** Returns one client's records, newest first. */
  public List<DeliveryRecord> of(String client) {
    if (index != null || lookupsLeft-- < 0) {
      return index().getOrDefault(client, List.of());
    }
    List<DeliveryRecord> records = new ArrayList<>();
    pages.forEach(page -> records.addAll(page.recordsOf(client)));
    return records.isEmpty() ? List.of() : Deliveries.groupByClient(records).get(0).records();
  }

  /** Returns the clients that have received any revision, sorted by name. */
  public Set<String> clients() {
    return index().keySet();
  }

  private Map<String, List<DeliveryRecord>> index() {
    if (index == null) {
      Map<String, List<DeliveryRecord>> byClient = new LinkedHashMap<>();
      Deliveries.groupByClient(pages.stream().flatMap(page -> page.records().stream()).toList())
          .forEach(each -> byClient.put(each.client(), each.records()));
      index = byClient;
    }
    return index;
  }
}
