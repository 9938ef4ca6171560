package dev.muster.protocol.rest;

import dev.muster.access.AccessLimits;
import dev.muster.access.Admittance;
import dev.muster.access.ClusterSettings;
import dev.muster.access.Identity;
import dev.muster.access.Rate;
import dev.muster.access.RateLimiter;
import dev.muster.access.Verb;
import dev.muster.core.State;
import dev.muster.ledger.Ledger;
import dev.muster.namespace.NamespaceNodes;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.http.HttpCalls;
import dev.muster.protocol.http.RequestPath;
import dev.muster.service.Caller;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * Keeps one client, or one namespace, from taking the others' share of this node. What keeps
 * instances and sessions alive passes always: whoever is limited must not be taken for dead.
 */
@Singleton
public class Throttle {
  private static final Logger LOG = Logger.getLogger("muster");
  private static final int TOP = 2;
  private static final int NAMESPACE = 3;

  private final Admittance admittance;
  private final RateLimiter limiter;
  private final Ledger ledger;
  private final MeterRegistry meters;
  private final Map<Rate, Counter> refused = new ConcurrentHashMap<>();
  private final Map<Object, Long> toldMillis = new ConcurrentHashMap<>();

  public Throttle(Admittance admittance, RateLimiter limiter, Ledger ledger, MeterRegistry meters) {
    this.admittance = admittance;
    this.limiter = limiter;
    this.ledger = ledger;
    this.meters = meters;
    for (Rate rate : Rate.values()) {
      refused(rate); // is shown as 0 until there is one
    }
  }

  private Counter refused(Rate rate) {
    return refused.computeIfAbsent(
        rate,
        each ->
            Counter.builder("muster.requests.limited")
                .description("Requests rejected by a rate limit; the log identifies the callers")
                .tag("limit", each.text())
                .register(meters));
  }

  /**
   * Counts a request that was let in.
   *
   * @throws ServiceException {@link ErrorCode#TOO_MANY_REQUESTS}
   */
  public void demandRoom(RoutingContext context, RequestPath path) {
    Identity who = Authenticator.of(context);
    if (who == Identity.ANYONE && admittance == Admittance.THIS_MACHINE) {
      return; // all have one address: there is nobody to be fair to
    }
    List<AccessRules.Need> needs = AccessRules.of(context, path);
    if (needs == null || keepsAlive(path, needs)) {
      return;
    }
    boolean writes = writes(context.request().method(), needs);
    State state = ledger.local();
    Rate ofIdentity = writes ? Rate.IDENTITY_WRITES : Rate.IDENTITY_READS;
    if (who == Identity.ANYONE) {
      String address = HttpCalls.address(context);
      take(state, ofIdentity, Caller.network(address), address);
    } else {
      take(state, ofIdentity, who, who.name());
    }
    List<String> segments = path.segments();
    if (segments.size() > NAMESPACE
        && segments.get(TOP).equals(AccessRules.NAMESPACES)
        && NamespaceNodes.isName(segments.get(NAMESPACE))
        && NamespaceNodes.exists(state, segments.get(NAMESPACE))) {
      String namespace = segments.get(NAMESPACE);
      take(state, writes ? Rate.NAMESPACE_WRITES : Rate.NAMESPACE_READS, namespace, namespace);
    }
  }

  private static boolean keepsAlive(RequestPath path, List<AccessRules.Need> needs) {
    boolean ofSession = path.segment(TOP).equals("sessions"); // to read of them needs a verb
    return needs.stream()
        .anyMatch(need -> need.verb() == Verb.REGISTER || (ofSession && need.verb() == null));
  }

  private static boolean writes(HttpMethod method, List<AccessRules.Need> needs) {
    return method != HttpMethod.GET
        && method != HttpMethod.HEAD
        && needs.stream().anyMatch(need -> need.verb() != null && need.verb() != Verb.READ);
  }

  private void take(State state, Rate rate, Object whose, String name) {
    long waitNanos = limiter.take(state, rate, whose);
    if (waitNanos == 0) {
      return;
    }
    refused(rate).increment();
    long perSecond = ClusterSettings.perSecond(state, rate);
    tell(rate, whose, name, perSecond);
    throw new ServiceException(
            ErrorCode.TOO_MANY_REQUESTS,
            "'%s' exceeded this node's rate limit of %d %s per second. Send fewer requests or"
                    .formatted(name, perSecond, rate.text())
                + " raise the limit at /api/v1/cluster/settings.")
        .with("limit", rate.text())
        .with("max", perSecond)
        .header("Retry-After", Long.toString(1 + TimeUnit.NANOSECONDS.toSeconds(waitNanos)));
  }

  private void tell(Rate rate, Object whose, String name, long perSecond) {
    long now = System.currentTimeMillis();
    Object key = List.of(rate, whose);
    Long last = toldMillis.get(key);
    if (last != null && now - last < AccessLimits.TOLD_MILLIS) {
      return;
    }
    if (toldMillis.size() >= AccessLimits.RATED_MAX) {
      toldMillis.clear();
    }
    toldMillis.put(key, now);
    LOG.warnf("'%s' exceeded the rate limit of %d %s per second", name, perSecond, rate.text());
  }
}
// LEGACY
