package dev.muster.service.problem;

import static dev.muster.concurrent.Blocking.await;
import static dev.muster.concurrent.Blocking.computeOnWorker;
import static java.util.Objects.requireNonNull;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.concurrent.Scheduler;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.secret.Secrets;
import dev.muster.discovery.registration.DisplacedProcesses;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.cluster.ClusterService;
import dev.muster.service.problem.ProblemView.ProblemList;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.peer.ClusterNodes;
import dev.muster.subscription.ClusterSubscriptions;
import dev.muster.subscription.ServiceConsumer;
import dev.muster.subscription.SubscriptionListing;
import dev.muster.supervision.traffic.Traffic;
import io.smallrye.mutiny.Uni;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Computes what is wrong now or soon. Any node can, also without a quorum. */
@Singleton
public class ProblemService {
  /** How long the findings of an unchanged state are used again. Some depend on the time. */
  private static final long REUSE_MILLIS = 2_000;

  /** The problems of one list whose causes are searched. Each search reads a timeline. */
  private static final int EXPLAINED_MAX = 20;

  private final ReplicatedStore store;
  private final BlockingQueries queries;
  private final ClusterNodes nodes;
  private final EffectiveConfigs configs;
  private final Finding.AddOns addOns;
  private final RequestProblems requests;
  private final AccessProblems access;
  private final LoadProblems loads;
  private final DisplacedProcesses displaced;
  private final ClusterSubscriptions subscriptions;
  private final OutageCallers callers;

  /** Scans one state at a time, however many callers ask. Only it uses {@link #latest}. */
  private final Scheduler scanner = new Scheduler("muster-problems");

  private @Nullable Scan latest;

  private record Scan(
      long revision, long millis, List<Finding> found, Map<DataProblems.Step, Long> waits) {}

  /** All problems, and whether every member has run its own checks. */
  public record Findings(List<Finding> all, boolean coversMembers) {}

  ProblemService(
      ReplicatedStore store,
      BlockingQueries queries,
      ClusterNodes nodes,
      EffectiveConfigs configs,
      Secrets secrets,
      Finding.AddOns addOns,
      Traffic traffic,
      DisplacedProcesses displaced,
      ClusterSubscriptions subscriptions) {
    this.store = store;
    this.queries = queries;
    this.nodes = nodes;
    this.configs = configs;
    this.addOns = addOns;
    this.displaced = displaced;
    this.subscriptions = subscriptions;
    this.callers = new OutageCallers(subscriptions::calledServices);
    this.requests = new RequestProblems(traffic, store.clock());
    this.access = new AccessProblems(configs);
    this.loads = new LoadProblems(secrets);
  }

  @PreDestroy
  void stop() {
    scanner.shutdownNow();
  }

  /** Lists the problems that the caller may see. */
  public Uni<Versioned<ProblemList>> list(Call call, ReadOptions options) {
    return call.perform(Action.BROWSE, Address.ALL)
        .runBlocking(() -> {
          State state = await(queries.state(call, options));
          Findings found = await(find(call.isAllowed(Verb.READ, ClusterService.CLUSTER)));
          var view = new ProblemView(call, state);
          List<Finding> visible = computeOnWorker(() -> view.select(found.all));
          var causes = findCauses(visible);
          ProblemList list = computeOnWorker(() -> view.list(visible, found.coversMembers, causes));
          return Versioned.at(state.revision(), list).largeIf(true);
        });
  }

  /** Searches the timelines for the causes of the first harmful problems. Blocks. */
  private Map<Finding, List<Causes.Cause>> findCauses(List<Finding> worstFirst) {
    List<Finding> explained =
        worstFirst.stream()
            .filter(each -> each.clues() != null && each.harm() != ProblemKind.Harm.NONE)
            .limit(EXPLAINED_MAX)
            .toList();
    Map<String, CompletableFuture<SubscriptionListing<ServiceConsumer>>> consumers =
        new HashMap<>();
    for (Finding each : explained) {
      if (!requireNonNull(each.clues()).isProof()) {
        consumers.computeIfAbsent(
            each.namespace(), name -> subscriptions.consumers(NamespaceNodes.services(name)));
      }
    }
    await(CompletableFuture.allOf(consumers.values().toArray(CompletableFuture[]::new)));
    Map<Finding, List<Causes.Cause>> causes = new HashMap<>();
    State state = store.local();
    for (Finding each : explained) {
      var listing = consumers.get(each.namespace());
      causes.put(
          each,
          computeOnWorker(() -> Causes.find(state, each, () -> requireNonNull(listing).join())));
    }
    return causes;
  }

  /** Finds the problems, without regard to any caller's rights. */
  public CompletableFuture<Findings> find(boolean withMembers) {
    long revision = store.local().revision();
    var stored =
        CompletableFuture.supplyAsync(() -> scan(revision), scanner)
            .thenCompose(found -> callers.rate(store.local(), found));
    if (!withMembers) {
      return stored.thenApply(found -> {
        List<Finding> all = MemberProblems.findForEveryone(store.status());
        all.addAll(found);
        return new Findings(all, false);
      });
    }
    return stored.thenCombine(
        nodes.collectChecks(),
        (found, report) -> {
          List<Finding> all = new MemberProblems().find(store.status(), report, store.clock());
          all.addAll(found);
          boolean haveChecked =
              report.byNode().values().stream().allMatch(node -> node.productionGaps() != null);
          return new Findings(all, haveChecked && report.unresponsive().isEmpty());
        });
  }

  private List<Finding> scan(long revisionMin) {
    Scan scan = latest;
    if (scan == null
        || scan.revision < revisionMin
        || store.clock().monotonicMillis() - scan.millis > REUSE_MILLIS) {
      State state = store.local();
      var data = new DataProblems(store, state);
      List<Finding> found = data.find(scan == null ? Map.of() : scan.waits);
      found.addAll(access.find(state, store.clock().millis()));
      found.addAll(loads.find(state));
      found.addAll(requests.find(state));
      found.addAll(RestartProblems.find(state, configs, found));
      found.addAll(addOns.find(state));
      displaced.list(state).forEach(each -> found.add(problem(each)));
      scan =
          new Scan(
              state.revision(), store.clock().monotonicMillis(), found, data.waitingSinceMillis);
      latest = scan;
    }
    return scan.found;
  }

  private static Finding problem(DisplacedProcesses.Displaced process) {
    String detail =
        "%s has taken %s from %s, which still sends heartbeats and gets no traffic"
            .formatted(process.successor(), process.key().id(), process.host());
    return ProblemKind.INSTANCE_DISPLACED.at(
        process.key().namespace(), process.key().service(), detail);
  }
}
