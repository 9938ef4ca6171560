package dev.muster.config.delivery;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import dev.muster.config.NodeCache;
import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.delivery.Deliveries.Result;
import dev.muster.store.core.Node;
import dev.muster.store.memory.Heap;
import java.util.Comparator;
import java.util.List;

/**
 * A page of delivery records, sorted by client and otherwise in page order. Pages never change, so
 * each is parsed once, and looking up a client does not depend on how many others there are.
 */
record ParsedPage(List<DeliveryRecord> records, List<DeliveryRecord> failures) {
  /** The heap that a parsed record needs in addition to its text. */
  private static final int RECORD_OVERHEAD_BYTES = 80;

  private static final LoadingCache<Node, ParsedPage> CACHE =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumWeight(Heap.DELIVERY_CACHE_BYTES)
          .weigher(
              (Node page, ParsedPage parsed) ->
                  (int) page.subtreeBytes() + parsed.records.size() * RECORD_OVERHEAD_BYTES)
          .build(ParsedPage::parse);

  private static final NodeCache<Boolean> MENTIONS_FAILURE =
      new NodeCache<>(
          Heap.scaled(10_000),
          page -> page.data().utf8().contains(" " + Result.FAILED.text() + " "));

  /** Returns a page's failures. Most pages have none, and are not parsed for this. */
  static List<DeliveryRecord> failuresOf(Node page) {
    return MENTIONS_FAILURE.get(page) ? of(page).failures : List.of();
  }

  static ParsedPage of(Node page) {
    return CACHE.get(page);
  }

  private static ParsedPage parse(Node page) {
    List<DeliveryRecord> records =
        page.data()
            .utf8()
            .lines()
            .map(DeliveryRecord::parse)
            .sorted(Comparator.comparing(DeliveryRecord::client))
            .toList();
    return new ParsedPage(
        records, records.stream().filter(record -> record.result() == Result.FAILED).toList());
  }

  List<DeliveryRecord> recordsOf(String client) {
    int from = 0;
    int to = records.size();
    while (from < to) {
      int middle = (from + to) >>> 1;
      if (records.get(middle).client().compareTo(client) < 0) {
        from = middle + 1;
      } else {
        to = middle;
      }
    }
    while (to < records.size() && records.get(to).client().equals(client)) {
      to++;
    }
    return records.subList(from, to);
  }
}
