package dev.muster.discovery;

import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Detects mass failures. If too many instances of a service or zone expire together, a network
 * fault is more likely than the failure of them all. The domain is then protected: instances that
 * expired recently, or expire later, stay in traffic.
 *
 * <p>A new leader resumes the protections stored in the tree. Guarded by the lock of {@link
 * Leases}.
 */
final class MassFailureGuard {
  private static final Logger LOG = Logger.getLogger(Leases.class);

  private final ReplicatedStore store;
  private final LongSupplier clockMillis;
  private final ZoneCensus census = new ZoneCensus();
  private final Map<FailureDomain, Losses> domains = new HashMap<>();
  private LeaderTerm leaderTerm = new LeaderTerm(0);

  MassFailureGuard(ReplicatedStore store, LongSupplier clockMillis) {
    this.store = store;
    this.clockMillis = clockMillis;
  }

  void begin(LeaderTerm newTenure) {
    end();
    leaderTerm = newTenure;
    State state = store.local();
    Node zones = state.tree().find(Zones.PROTECTED);
    if (zones != null) {
      zones.children().keySet().forEach(zone -> begin(new FailureDomain.Zone(zone), state));
    }
    Node all = state.tree().find(InstanceKey.SERVICES);
    if (all == null) {
      return;
    }
    for (Map.Entry<String, Node> namespace : all.children().entrySet()) {
      for (Map.Entry<String, Node> service : namespace.getValue().children().entrySet()) {
        if (Protection.stored(service.getValue()) != null) {
          begin(
              new FailureDomain.Service(
                  InstanceKey.servicePath(namespace.getKey(), service.getKey())),
              state);
        }
      }
    }
  }

  private void begin(FailureDomain domain, State state) {
    Protection standing = standing(domain, state);
    if (standing != null) {
      long left = standing.untilMillis() - clockMillis.getAsLong();
      long max = standing.untilMillis() - standing.sinceMillis();
      losses(domain).goOn(standing, Math.min(left, max), 0);
    }
  }

  void end() {
    domains.clear();
    census.forget();
  }

  private Losses losses(FailureDomain domain) {
    return domains.computeIfAbsent(domain, unknown -> new Losses());
  }

  /** Returns the domain's protection as stored in the tree, if any. */
  private static @Nullable Protection standing(FailureDomain domain, State state) {
    Node guard = state.tree().find(domain.guard());
    return guard == null ? null : Protection.decode(guard.data());
  }

  /**
   * Records expired leases, and starts the protections that they trigger.
   *
   * @return the leases that are now protected, including some that expired earlier
   */
  Set<Lapse> lost(List<Lapse> some, State state, long nowMillis) {
    Set<FailureDomain> touched = new LinkedHashSet<>();
    for (Lapse lapse : some) {
      for (Lapse.Instance instance : lapse.instances) {
        if (isLost(instance)) {
          for (FailureDomain domain : instance.domains()) {
            losses(domain).add(instance.path(), lapse);
            touched.add(domain);
          }
        }
      }
    }
    Set<Lapse> kept = new LinkedHashSet<>();
    for (FailureDomain domain : touched) {
      Losses losses = losses(domain);
      losses.prune(nowMillis);
      Protection due = losses.protection() == null ? due(domain, losses, state, nowMillis) : null;
      if (due != null) {
        kept.addAll(losses.protect(due, nowMillis));
      }
    }
    kept.addAll(some);
    kept.removeIf(lapse -> !keep(lapse));
    return kept;
  }

  /**
   * Returns whether the expiry counts as a failure, which requires that the instance was serving.
   * One that an earlier leader marked as protected counts only while that protection lasts.
   */
  private boolean isLost(Lapse.Instance instance) {
    return instance.served()
        && (instance.kept() == null
            || instance.domains().stream()
                .anyMatch(domain -> domain.kept() == instance.kept() && isProtected(domain)));
  }

  private boolean isProtected(FailureDomain domain) {
    Losses losses = domains.get(domain);
    return losses != null && losses.protection() != null;
  }

  void heard(Lapse lapse) {
    forEachLosses(lapse, (instance, losses) -> losses.remove(instance, lapse));
  }

  void gone(Lapse lapse) {
    lapse.gone = true;
    forEachLosses(lapse, (instance, losses) -> losses.gone(lapse));
  }

  private interface LossesOfInstance {
    void accept(Path instance, Losses losses);
  }

  private void forEachLosses(Lapse lapse, LossesOfInstance action) {
    for (Lapse.Instance instance : lapse.instances) {
      for (FailureDomain domain : instance.domains()) {
        Losses losses = domains.get(domain);
        if (losses != null) {
          action.accept(instance.path(), losses);
        }
      }
    }
  }

  /** Adds the lease to each of its protected domains, and returns whether there is one. */
  private boolean keep(Lapse lapse) {
    lapse.keptBy.clear();
    for (Lapse.Instance instance : lapse.instances) {
      if (!instance.served()) {
        continue;
      }
      for (FailureDomain domain : instance.domains()) {
        Losses losses = domains.get(domain);
        if (losses != null && losses.protection() != null) {
          losses.keep(lapse);
          lapse.keptBy.putIfAbsent(instance.path(), domain);
        }
      }
    }
    return lapse.isKept();
  }

  private @Nullable Protection due(
      FailureDomain domain, Losses losses, State state, long nowMillis) {
    FailureDomain.Terms terms = domain.terms(state);
    int services = losses.services(terms.servicesMin());
    if (!terms.mayBeMet(losses.recent().size(), services)
        || !losses.isWorthCounting(terms, nowMillis)) {
      return null;
    }
    losses.forgetReplaced(state);
    int lost = losses.recent().size();
    int of = domain.tally(state, census).serving() + notServing(losses, state);
    losses.counted(of, nowMillis);
    if (!terms.areMet(lost, losses.services(terms.servicesMin()), of)) {
      return null;
    }
    LOG.warnf(
        "%s is protected: %d of %d serving instances missed their heartbeats "
            + "(threshold %s). Serving the last known healthy instances",
        domain, lost, of, terms.threshold());
    long now = clockMillis.getAsLong();
    return new Protection(now, lost, of, terms.threshold(), now + terms.millisMax());
  }

  /** Counts the failed instances that the tree no longer shows as serving. */
  private static int notServing(Losses losses, State state) {
    int count = 0;
    for (Path lost : losses.recent()) {
      Node node = state.tree().find(lost);
      count += node != null && InstanceStatus.isServed(node, Health.WARNING) ? 0 : 1;
    }
    return count;
  }

  /**
   * Ends the protections that are over, and retries the writes that did not commit.
   *
   * @param pending the domains that have status updates still to be written
   * @return the leases that the ended protections covered
   */
  Set<Lapse> look(State state, Set<FailureDomain> pending, long nowMillis) {
    Set<Lapse> released = new LinkedHashSet<>();
    Iterator<Map.Entry<FailureDomain, Losses>> all = domains.entrySet().iterator();
    while (all.hasNext()) {
      Map.Entry<FailureDomain, Losses> entry = all.next();
      FailureDomain domain = entry.getKey();
      Losses losses = entry.getValue();
      Protection standing = standing(domain, state);
      Protection protection = losses.protection();
      if (protection != null) {
        FailureDomain.Tally tally = pending.contains(domain) ? null : domain.tally(state, census);
        String why = whyOver(losses, protection, standing != null, tally, nowMillis);
        if (why != null) {
          LOG.infof("%s is no longer protected: %s", domain, why);
          released.addAll(losses.release());
        } else if (tally != null) {
          correct(domain, losses, protection, standing, tally, nowMillis);
        }
      }
      if (losses.protection() == null && standing != null) {
        submit(List.of(new Change.Delete(domain.guard())), losses, nowMillis);
      }
      losses.prune(nowMillis);
      if (losses.isIdle(nowMillis) && standing == null) {
        all.remove();
      }
    }
    for (Lapse lapse : released) {
      if (!keep(lapse)) {
        lapse.release();
      }
    }
    return released;
  }

  /**
   * Returns the reason to end a protection, or null if it continues.
   *
   * @param tally the domain's counts, or null while status updates are pending
   */
  private static @Nullable String whyOver(
      Losses losses,
      Protection protection,
      boolean stands,
      FailureDomain.@Nullable Tally tally,
      long nowMillis) {
    if (losses.wasEnded(stands)) {
      return "ended by an operator";
    }
    if (losses.hasLastedTooLong(nowMillis)) {
      return "the maximum duration has elapsed";
    }
    if (tally == null) {
      return null;
    }
    boolean isCalm = tally.kept() <= protection.threshold() * tally.serving();
    return losses.isCalm(isCalm, nowMillis) ? "enough instances resumed their heartbeats" : null;
  }

  /** Writes the protection if the stored one is missing or has outdated counts. */
  private void correct(
      FailureDomain domain,
      Losses losses,
      Protection protection,
      @Nullable Protection standing,
      FailureDomain.Tally tally,
      long nowMillis) {
    Protection now =
        tally.kept() > protection.lost()
            ? protection.with(tally.kept(), tally.serving())
            : protection;
    losses.grow(now);
    if (!now.equals(standing)) {
      submit(domain.protect(now), losses, nowMillis);
    }
  }

  /** Submits without waiting. The next review retries a failure. */
  private void submit(List<Change> changes, Losses losses, long nowMillis) {
    Path parent = changes.get(0).path().parent();
    List<Guard> guards = List.of(leaderTerm.fence(), new Guard.Exists(parent));
    losses.written(nowMillis);
    var unused = store.submit(new Command.Transact(guards, changes));
  }

  /** Returns the changes that store those of the domains' protections that were never stored. */
  List<Change> unwritten(Collection<FailureDomain> some, State state, long nowMillis) {
    List<Change> changes = new ArrayList<>();
    for (FailureDomain domain : some) {
      Losses losses = domains.get(domain);
      Protection protection = losses == null ? null : losses.protection();
      if (losses != null
          && protection != null
          && !losses.hasStood(standing(domain, state) != null)) {
        changes.addAll(domain.protect(protection));
        losses.written(nowMillis);
      }
    }
    return changes;
  }

  int protectedDomains(Class<? extends FailureDomain> kind) {
    return (int)
        domains.entrySet().stream()
            .filter(each -> kind.isInstance(each.getKey()) && each.getValue().protection() != null)
            .count();
  }
}
