package dev.muster.service.audit;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.muster.audit.AuditFilter;
import dev.muster.audit.AuditPosition;
import dev.muster.audit.AuditQuery;
import dev.muster.audit.AuditSearchResult;
import dev.muster.audit.ClusterAuditLog;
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
  private final ClusterAuditLog logs;
  private final AuditFilter filter;
  private final Deque<String> nodes;
  private @Nullable AuditPosition position;

  public AuditReader(
      Call call, ClusterAuditLog logs, AuditFilter filter, Collection<String> nodes) {
    this.call = call;
    this.logs = logs;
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
    return logs.searchNode(
            node, new AuditQuery(filter, false, position, RequestLimits.PAGE_ITEMS_MAX))
        .exceptionally(
            failure -> new AuditSearchResult(List.of(unresponsiveNodeMarker(node)), null))
        .thenApply(result -> {
          position = result.resumeAfter();
          if (position == null) {
            nodes.remove();
          }
          return result.lines();
        });
  }

  private static String unresponsiveNodeMarker(String node) {
    return JsonNodeFactory.instance.objectNode().put("node", node).put("silent", true).toString();
  }
}
