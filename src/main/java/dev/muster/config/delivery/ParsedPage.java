package dev.muster.config.delivery;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import dev.muster.config.NodeCache;
import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.delivery.Deliveries.Result;
import dev.muster.store.core.Node;
import dev.muster.store.memory.Heap;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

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

  private static final NodeCache<Set<Result>> MENTIONED =
      new NodeCache<>(Heap.scaled(10_000), ParsedPage::findMentioned);

  /** Returns false if no page at or below a node has a record with the result. Parses no page. */
  static boolean mayHave(Node node, Result result) {
    return MENTIONED.get(node).contains(result);
  }

  private static Set<Result> findMentioned(Node node) {
    String text = node.data().utf8();
    Set<Result> found = EnumSet.allOf(Result.class);
    found.removeIf(each -> !text.contains(" " + each.text() + " "));
    node.children().values().forEach(child -> found.addAll(MENTIONED.get(child)));
    return found;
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
