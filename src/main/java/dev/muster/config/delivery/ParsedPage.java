package dev.muster.config.delivery;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import dev.muster.config.NodeCache;
import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.delivery.Deliveries.Result;
import dev.muster.store.core.Node;
import dev.muster.store.memory.Heap;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A page of delivery records, sorted by client and otherwise in page order. Pages never change, so
 * each is parsed once, and looking up a client does not depend on how many others there are.
 *
 * <p>A page has no object for each record, because the garbage collector would copy thousands of
 * them after every publish. Records that agree share their outcome, and all pages share the names.
 */
final class ParsedPage {
  /** The heap that a parsed record needs at least. The page's text stands for the rest. */
  private static final int RECORD_BYTES = 16;

  private static final LoadingCache<Node, ParsedPage> CACHE =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumWeight(Heap.DELIVERY_CACHE_BYTES)
          .weigher((Node page, ParsedPage parsed) ->
              (int) page.subtreeBytes() + parsed.size() * RECORD_BYTES)
          .build(ParsedPage::new);

  private static final NodeCache<Set<Result>> MENTIONED =
      new NodeCache<>(Heap.scaled(10_000), ParsedPage::findMentioned);

  private final String[] clients;
  private final long[] millis;

  /** The records without their clients and times. */
  private final DeliveryRecord[] outcomes;

  private final List<DeliveryRecord> failures;

  private ParsedPage(Node page) {
    List<DeliveryRecord> records =
        Deliveries.decode(page).sorted(Comparator.comparing(DeliveryRecord::client)).toList();
    Map<DeliveryRecord, DeliveryRecord> distinct = new HashMap<>();
    clients = records.stream().map(record -> record.client().intern()).toArray(String[]::new);
    millis = records.stream().mapToLong(DeliveryRecord::millis).toArray();
    outcomes =
        records.stream()
            .map(record -> distinct.computeIfAbsent(record.at("", 0), first -> first))
            .toArray(DeliveryRecord[]::new);
    failures = records.stream().filter(record -> record.result() == Result.FAILED).toList();
  }

  /** Returns false if no page at or below a node has a record with the result. Parses no page. */
  static boolean mayHave(Node node, Result result) {
    return MENTIONED.get(node).contains(result);
  }

  private static Set<Result> findMentioned(Node node) {
    String text = node.data().utf8();
    Set<Result> found = EnumSet.allOf(Result.class);
    found.removeIf(each -> text.isEmpty() || !text.contains(" " + each.text() + " "));
    node.children().values().forEach(child -> found.addAll(MENTIONED.get(child)));
    return found;
  }

  static ParsedPage of(Node page) {
    return CACHE.get(page);
  }

  int size() {
    return clients.length;
  }

  /** Returns new objects for all records. */
  List<DeliveryRecord> records() {
    return records(0, size());
  }

  private List<DeliveryRecord> records(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> outcomes[i].at(clients[i], millis[i])).toList();
  }

  List<DeliveryRecord> failures() {
    return failures;
  }

  List<DeliveryRecord> recordsOf(String client) {
    int from = Arrays.binarySearch(clients, client);
    if (from < 0) {
      return List.of();
    }
    int to = from + 1;
    while (from > 0 && clients[from - 1].equals(client)) {
      from--;
    }
    while (to < size() && clients[to].equals(client)) {
      to++;
    }
    return records(from, to);
  }
}
