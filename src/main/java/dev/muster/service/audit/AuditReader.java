package dev.muster.service.audit;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.muster.audit.AllJournals;
import dev.muster.audit.Filter;
import dev.muster.audit.Found;
import dev.muster.audit.Place;
import dev.muster.audit.Wish;
import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.RequestLimits;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Reads audit logs in batches, node by node and oldest first. Only one read may be in flight. */
public final class AuditReader {
  private final Call call;
  private final AllJournals journals;
  private final Filter filter;
  private final Deque<String> nodes;
  private @Nullable Place position;

  public AuditReader(Call call, AllJournals journals, Filter filter, Collection<String> nodes) {
    this.call = call;
    this.journals = journals;
    this.filter = filter;
    this.nodes = new ArrayDeque<>(nodes);
  }

  public boolean hasNext() {
    return !nodes.isEmpty();
  }

  /**
   * Returns the next lines as stored, or a marker line for a node that does not respond. Fails if
   * the caller has lost its permission.
   */
  public CompletionStage<List<String>> next() {
    try {
      call.reauthorize();
    } catch (MusterException denied) {
      return CompletableFuture.failedStage(denied);
    }
    String node = nodes.element();
    return journals
        .of(node, new Wish(filter, false, position, RequestLimits.PAGE_ITEMS_MAX))
        .exceptionally(failure -> new Found(List.of(silent(node)), null))
        .thenApply(
            found -> {
              position = found.reached();
              if (position == null) {
                nodes.remove();
              }
              return found.lines();
            });
  }

  private static String silent(String node) {
    return JsonNodeFactory.instance.objectNode().put("node", node).put("silent", true).toString();
  }
}
