package dev.muster.protocol.rest.binding;

import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.sync.Fence;
import dev.muster.coordination.sync.SyncKey;
import dev.muster.coordination.sync.SyncKind;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.Numbers;
import dev.muster.store.namespace.NamespaceNodes;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses {@code Muster-Fence: orders=4711}. A lock's name may be qualified, as in {@code
 * elections/scheduler=17} or {@code shop/locks/orders=4711}. Commas separate several tokens.
 */
final class FenceHeader {
  private static final String HEADER = ApiHeader.FENCE.headerName();

  private FenceHeader() {}

  static List<Fence> parse(RoutingContext context, @Nullable String namespace) {
    List<String> sent = context.request().headers().getAll(HEADER);
    List<Fence> fences = new ArrayList<>();
    for (String header : sent) {
      for (String each : header.split(",", -1)) {
        if (fences.size() == CoordinationLimits.FENCES_PER_WRITE_MAX) {
          throw invalid(
              "A write can have at most "
                  + CoordinationLimits.FENCES_PER_WRITE_MAX
                  + " fencing tokens.");
        }
        fences.add(parseFence(each.trim(), namespace));
      }
    }
    return fences;
  }

  private static Fence parseFence(String text, @Nullable String namespace) {
    int equals = text.indexOf('=');
    long token = equals < 0 ? -1 : Numbers.parseNonNegative(text.substring(equals + 1));
    if (token < 0) {
      throw invalid("Send a lock name and its token, for example 'orders=4711'.");
    }
    String[] parts = text.substring(0, equals).split("/", -1);
    String lockNamespace = parts.length == 3 ? parts[0] : namespace;
    if (parts.length > 3) {
      throw invalid("A lock must be written as 'name', 'kind/name' or 'namespace/kind/name'.");
    }
    if (lockNamespace == null) {
      throw invalid(
          "This request requires the lock's namespace, for example 'shop/locks/orders=4711'.");
    }
    if (!NamespaceNodes.isName(lockNamespace)) {
      throw invalid("A namespace name must be " + NamespaceNodes.NAME_RULE + ".");
    }
    SyncKind kind = parts.length == 1 ? SyncKind.LOCK : SyncKind.of(parts[parts.length - 2]);
    if (kind == null) {
      throw invalid("The kind must be 'locks', 'elections' or 'semaphores'.");
    }
    try {
      return new Fence(new SyncKey(lockNamespace, kind, parts[parts.length - 1]), token);
    } catch (MusterException invalidName) {
      throw invalid(String.valueOf(invalidName.getMessage()));
    }
  }

  private static MusterException invalid(String problem) {
    return new MusterException(
            ErrorCode.INVALID_FENCE, "The " + HEADER + " header is invalid. " + problem)
        .with("header", HEADER);
  }

  /** Returns the error for an endpoint that would ignore the header. */
  static MusterException unsupported() {
    return new MusterException(
            ErrorCode.FENCE_NOT_SUPPORTED,
            "This request does not support the "
                + HEADER
                + " header. Fencing applies only to writes to configuration, the tree, counters,"
                + " queues and barriers.")
        .with("header", HEADER);
  }
}
