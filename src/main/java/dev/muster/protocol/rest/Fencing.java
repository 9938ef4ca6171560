package dev.muster.protocol.rest;

import dev.muster.access.Address;
import dev.muster.coordination.CoordinationException;
import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.sync.Fence;
import dev.muster.coordination.sync.FencedLedger;
import dev.muster.coordination.sync.Kind;
import dev.muster.coordination.sync.SyncKey;
import dev.muster.ledger.Ledger;
import dev.muster.namespace.NamespaceNodes;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.http.Numbers;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The fences that a write carries: {@code Muster-Fence: orders=4711}. It happens only if whoever
 * got that token holds the lock still. The name may have its kind before it, and its namespace:
 * {@code elections/scheduler=17}, {@code shop/locks/orders=4711}; several are separated by commas.
 */
@Singleton
public class Fencing {
  public static final String HEADER = "Muster-Fence";

  private final Ledger ledger;
  private final Authenticator admission;

  Fencing(Ledger ledger, Authenticator admission) {
    this.ledger = ledger;
    this.admission = admission;
  }

  /**
   * The service to write by: the one given, or, if the request carries fences, the same behind
   * them.
   *
   * @param namespace of names without one; absent where there is none
   * @param over the service over another ledger
   * @throws ServiceException if the header is malformed, or is about a lock with which the sender
   *     may do nothing: the answer would tell of it
   */
  public <T> T over(
      RoutingContext context, @Nullable String namespace, T service, Function<Ledger, T> over) {
    List<Fence> fences = fences(context, namespace);
    fences.forEach(fence -> admission.demand(context, null, address(fence.key())));
    return fences.isEmpty() ? service : over.apply(new FencedLedger(ledger, fences));
  }

  private static Address address(SyncKey lock) {
    return Address.of(
        AccessRules.NAMESPACES, lock.namespace(), lock.kind().collection(), lock.name());
  }

  static List<Fence> fences(RoutingContext context, @Nullable String namespace) {
    List<String> sent = context.request().headers().getAll(HEADER);
    List<Fence> fences = new ArrayList<>();
    for (String header : sent) {
      for (String each : header.split(",", -1)) {
        if (fences.size() == CoordinationLimits.FENCES_MAX) {
          throw invalid(
              "A write can have at most " + CoordinationLimits.FENCES_MAX + " fencing tokens.");
        }
        fences.add(fence(each.trim(), namespace));
      }
    }
    return fences;
  }

  private static Fence fence(String text, @Nullable String namespace) {
    int equals = text.indexOf('=');
    long token = equals < 0 ? -1 : Numbers.whole(text.substring(equals + 1));
    if (token < 0) {
      throw invalid("Send a lock name and its token, for example 'orders=4711'.");
    }
    String[] parts = text.substring(0, equals).split("/", -1);
    String of = parts.length == 3 ? parts[0] : namespace;
    if (parts.length > 3) {
      throw invalid("A lock must be written as 'name', 'kind/name' or 'namespace/kind/name'.");
    }
    if (of == null) {
      throw invalid(
          "This request requires the lock's namespace, for example 'shop/locks/orders=4711'.");
    }
    if (!NamespaceNodes.isName(of)) {
      throw invalid("A namespace name must be " + NamespaceNodes.NAME_RULE + ".");
    }
    Kind kind = parts.length == 1 ? Kind.LOCK : Kind.of(parts[parts.length - 2]);
    if (kind == null) {
      throw invalid("The kind must be 'locks', 'elections' or 'semaphores'.");
    }
    try {
      return new Fence(new SyncKey(of, kind, parts[parts.length - 1]), token);
    } catch (CoordinationException noName) {
      throw invalid(String.valueOf(noName.getMessage()));
    }
  }

  private static ServiceException invalid(String what) {
    return new ServiceException(
            ErrorCode.INVALID_FENCE, "The " + HEADER + " header is invalid. " + what)
        .with("header", HEADER);
  }

  /** A request that carries a fence which nobody would look at. */
  public static ServiceException notHere() {
    return new ServiceException(
            ErrorCode.FENCE_NOT_SUPPORTED,
            "This request does not support the "
                + HEADER
                + " header. Fencing applies only to writes to configuration, the tree, counters,"
                + " queues and barriers.")
        .with("header", HEADER);
  }
}
// LEGACY
