package dev.muster.gitsource;

import static dev.muster.gitsource.ChangeRulesChecker.APPS;
import static dev.muster.gitsource.ChangeRulesChecker.SHARED;
import static dev.muster.gitsource.ChangeRulesChecker.differences;
import static dev.muster.gitsource.ChangeRulesChecker.filesOf;
import static dev.muster.gitsource.ChangeRulesChecker.view;

import dev.muster.audit.AuditedOperation;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemEdits;
import dev.muster.config.change.ItemVersion;
import dev.muster.config.change.Rollback;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.change.request.ChangeReviews;
import dev.muster.config.change.request.Submission;
import dev.muster.config.change.source.Backlog;
import dev.muster.config.change.source.Overtaking;
import dev.muster.config.change.source.PendingChange;
import dev.muster.config.history.Point;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.reason.Reason;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.gitsource.ChangeRulesChecker.Rule;
import dev.muster.gitsource.git.Checkout;
import dev.muster.gitsource.git.Commit;
import dev.muster.gitsource.git.GitClient.BranchStep;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Path;
import dev.muster.store.hash.Sha256;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.replicated.ForwardingStore;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.ReplicatedStore.Applied;
import dev.muster.store.replicated.WhenFull;
import dev.muster.store.replicated.write.Precondition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Three teams and their operators at work in one namespace that follows Git, in memory and with an
 * injected clock. Everything but the download of commits is the server's own code. The {@link
 * ChangeRulesChecker} sees the result of every transaction.
 */
final class ChangeSimulation implements AutoCloseable {
  private static final String NS = "shop";
  private static final Precondition NONE = new Precondition.None();
  private static final ChangeRequests.Actor REVIEWER = new ChangeRequests.Actor("bob", any -> {});

  /** A way in which a server could break one rule. */
  enum Fault {
    NONE,
    PUBLISHES_ONE_FILE_AT_A_TIME,
    RUNS_ONE_CANARY_AT_A_TIME,
    ROLLS_BACK_ONE_FILE_ONLY,
    MIRRORS_THE_WHOLE_COMMIT,
    FORGETS_WHY_CHANGES_STOPPED
  }

  private final Random random;
  private final Fault fault;
  private final ChangeRulesChecker checker;
  private final List<String> log = new ArrayList<>();
  private long nowMillis = 1_700_000_000_000L;
  private final LocalStore store = new LocalStore(() -> nowMillis, Runnable::run);
  private final Secrets secrets = new Secrets(MasterKeys.NONE);
  private final SourceWriter sources =
      new SourceWriter(store, new Credentials(secrets), SourceFixture.LOOPBACK);
  private final ChangeRequests requests = new ChangeRequests(store, secrets);
  private final RolloutWriter rollouts = new RolloutWriter(store, secrets);
  private final SortedMap<Long, Map<String, String>> past = new TreeMap<>();
  private final Set<Long> seenCanaries = new HashSet<>();
  private final boolean hasCanary;
  private final boolean hasSharedCommits;
  private int approvals;
  private boolean isFrozen;
  private int values;

  ChangeSimulation(long seed, Fault fault, Set<Rule> rules) {
    this.random = new Random(seed * 0x9E3779B97F4A7C15L);
    this.fault = fault;
    this.checker = new ChangeRulesChecker(rules);
    this.hasCanary = random.nextInt(4) > 0;
    this.hasSharedCommits = random.nextBoolean();
  }

  void run(int steps) {
    try {
      start();
      for (int i = 0; i < steps; i++) {
        nowMillis += 60_000;
        step();
      }
      finish();
    } catch (RuntimeException | AssertionError failure) {
      failure.addSuppressed(
          new Exception(String.join("\n", log) + "\n" + progress().backlog().changes()));
      throw failure;
    }
  }

  private void start() {
    SourceFixture.done(new Namespaces(store).put(NS, "", NONE));
    var canary = hasCanary ? SourceFixture.canary("") : null;
    sources
        .put(
            NS,
            SourceFixture.with(
                SourceFixture.settings("git://127.0.0.1/config.git", "", "", canary),
                Map.of("overtaking", random.nextBoolean())),
            SourceWriter.CredentialUpdate.NONE)
        .join();
    Map<String, String> files = new TreeMap<>(Map.of(SHARED, value()));
    APPS.forEach(app -> files.put(app + ".yml", value()));
    checker.committed(files, true);
    sync(Integer.MAX_VALUE);
    promoteAll();
    sync(Integer.MAX_VALUE);
    if (random.nextInt(3) == 0) {
      setRule(1, false);
    }
  }

  private void step() {
    String app = pick(APPS);
    switch (random.nextInt(20)) {
      case 0, 1, 2, 3 -> commit(app);
      case 4 -> revertAnyCommit();
      case 5 -> revertAtOnce(app);
      case 6, 7, 8, 9 -> sync(Integer.MAX_VALUE);
      case 10 -> sync(random.nextInt(4));
      case 11, 12, 13 -> anyRollout().ifPresent(this::promote);
      case 14 -> anyRollout().ifPresent(this::stop);
      case 15, 16 -> review();
      case 17 -> hotFix(pick(filesOf(app)));
      case 18 -> rollBack(app);
      default -> setRule(approvals, !isFrozen && random.nextBoolean());
    }
  }

  /** Once every file is valid and an operator has applied the commit again, everything arrives. */
  private void finish() {
    setRule(0, false);
    Map<String, String> files = new TreeMap<>(checker.head());
    files.replaceAll((file, content) -> content.contains("[") ? value() : content);
    checker.committed(files, true);
    sync(Integer.MAX_VALUE);
    sources.trigger(NS, true).join();
    checker.reapplied();
    for (int i = 0; i < 2; i++) {
      sync(Integer.MAX_VALUE);
      promoteAll();
    }
    checker.require(
        Rule.NOTHING_IS_STUCK_SILENTLY,
        published().equals(checker.head()) && progress().phase() == SourceProgress.Phase.SYNCED,
        "the source ends " + progress().phase() + " with " + published());
  }

  private void commit(String app) {
    Map<String, String> files = new TreeMap<>(checker.head());
    List<String> candidates = new ArrayList<>(filesOf(app).subList(0, 2));
    if (hasSharedCommits && random.nextInt(4) == 0) {
      candidates.add(random.nextBoolean() ? SHARED : pick(APPS) + ".yml");
    }
    Collections.shuffle(candidates, random);
    boolean isValid = true;
    for (String file : candidates.subList(0, 1 + random.nextInt(2))) {
      int kind = random.nextInt(12);
      if (kind == 0 && file.contains("-")) {
        files.remove(file);
      } else if (kind == 1 && !file.contains("-")) {
        files.put(file, "value: [" + values++);
        isValid = false;
      } else {
        files.put(file, value());
      }
    }
    push(files, isValid);
  }

  private void revertAnyCommit() {
    int commit = 1 + random.nextInt(checker.commits.size());
    if (commit < checker.commits.size()) {
      Map<String, String> before = checker.commits.get(commit - 1);
      Map<String, String> files = new TreeMap<>(checker.head());
      differences(before, checker.commits.get(commit))
          .forEach(file -> files.compute(file, (name, content) -> before.get(file)));
      push(files, files.values().stream().noneMatch(content -> content.contains("[")));
    }
  }

  /** Publishes a commit and reverts it, which must take no canary whatever else is going on. */
  private void revertAtOnce(String app) {
    sync(Integer.MAX_VALUE);
    if (approvals > 0 || isFrozen || !checker.isUndisturbed(app) || fault != Fault.NONE) {
      return;
    }
    Map<String, String> before = checker.head();
    Map<String, String> files = new TreeMap<>(before);
    files.put(app + ".yml", value());
    push(files, true);
    sync(Integer.MAX_VALUE);
    Optional.ofNullable(ChangeRollout.find(store.local(), NS, app + ".yml"))
        .ifPresent(this::promote);
    push(before, true);
    sync(Integer.MAX_VALUE);
    checker.require(
        Rule.ROLLBACK_RESTORES_A_PAST_STATE,
        view(published(), app).equals(view(before, app)),
        "the revert of " + app + " waits");
  }

  private void push(Map<String, String> files, boolean isValid) {
    log.add(
        "commit "
            + checker.commits.size()
            + " "
            + differences(checker.head(), files)
            + ": "
            + files);
    checker.committed(files, isValid);
  }

  /**
   * Runs a sync whose leader fails after some writes, and may or may not get to commit the last.
   */
  private void sync(int writesMax) {
    log.add("sync" + (writesMax == Integer.MAX_VALUE ? "" : " that fails after " + writesMax));
    injectFault();
    var leader =
        new ForwardingStore(store) {
          int writes;

          @Override
          public CompletableFuture<Applied> propose(Command command, WhenFull whenFull) {
            if (writes++ < writesMax || random.nextBoolean()) {
              var applied = super.propose(command, whenFull);
              observeSource(true);
              if (writes <= writesMax) {
                return applied;
              }
            }
            throw new GuardedStore.ObsoleteSyncException();
          }
        };
    Source source = Source.require(store.local(), NS);
    try {
      if (fault != Fault.RUNS_ONE_CANARY_AT_A_TIME || running().isEmpty()) {
        new SourceSync(leader, secrets, null, () -> nowMillis, source)
            .apply(this::stepsTo, files(source));
      }
    } catch (RuntimeException failure) {
      if (!GuardedStore.isInterruption(failure) || writesMax == Integer.MAX_VALUE) {
        throw failure;
      }
      return;
    }
    Map<String, String> underWay = new HashMap<>();
    running()
        .forEach(rollout ->
            contents(rollout)
                .forEach((file, content) -> underWay.put(file, Objects.toString(content, ""))));
    open()
        .forEach(request ->
            contents(request)
                .forEach((file, content) -> underWay.put(file, Objects.toString(content, ""))));
    SourceProgress progress = progress();
    Set<String> explained = new HashSet<>(progress.drift(store.local()).keySet());
    progress.backlog().changes().stream()
        .filter(change -> change.reason() != null)
        .forEach(change -> explained.addAll(change.items()));
    log.add("  published " + published() + ", under way " + underWay);
    checker.synced(underWay, explained);
  }

  private void injectFault() {
    Set<String> behind = differences(published(), checker.head());
    if (fault == Fault.MIRRORS_THE_WHOLE_COMMIT) {
      sources.trigger(NS, true).join();
    } else if (fault == Fault.FORGETS_WHY_CHANGES_STOPPED && !past.isEmpty()) {
      Source source = Source.require(store.local(), NS);
      Backlog vague =
          progress()
              .backlog()
              .withChanges(
                  progress().backlog().changes().stream()
                      .map(
                          change -> change.withStage(PendingChange.Stage.ROLLING_OUT, 0, List.of()))
                      .toList());
      store.submitFromOtherNode(
          new Command.Transact(List.of(), source.putStatus(source.status(), vague)));
    } else if (fault == Fault.PUBLISHES_ONE_FILE_AT_A_TIME
        && !past.isEmpty()
        && !behind.isEmpty()) {
      String file = behind.iterator().next();
      new DirectChanges(store)
          .put(
              NS,
              file,
              "text/plain",
              Bytes.utf8(checker.head().getOrDefault(file, "")),
              Publication.ANONYMOUS,
              NONE)
          .join();
      observeSource(true);
    }
  }

  /**
   * Shows the checker what the source has delivered. A promotion or approval starts nothing new.
   */
  private void observeSource(boolean isSync) {
    Map<String, String> now = published();
    Map<String, String> before = past.isEmpty() ? Map.of() : past.get(past.lastKey());
    if (!now.equals(before)) {
      if (isSync) {
        checker.checkNotStopped(differences(before, now));
      }
      checker.sourcePublished(now);
      past.put(store.local().revision(), now);
    }
    for (ChangeRequest request : open()) {
      if (isSync && seenCanaries.add(request.plannedRevision())) {
        checker.checkNotStopped(contents(request).keySet());
      }
    }
    for (ChangeRollout rollout : running()) {
      if (seenCanaries.add(rollout.first().revision())) {
        checker.checkDelivery(
            withCanary(rollout),
            new Overtaking(store.local(), rollout).overtaken(store.local()).keySet());
      }
    }
  }

  private void promote(ChangeRollout rollout) {
    if (!rollout.first().isHalted()) {
      // The leader publishes it once exactly these applications have tried it.
      var overtaking = new Overtaking(store.local(), rollout);
      overtaking.takeChangedApplications(store.local());
      Set<String> tried = overtaking.overtaken(store.local()).keySet();
      checker.tried(tried, withCanary(rollout));
      log.add("promote " + rollout.itemNames() + ", tried by " + tried);
      rollouts.promote(rollout, true, Reason.NONE, new Guard.Exists(Path.ROOT), List.of()).join();
      observeSource(false);
    }
  }

  private Map<String, String> withCanary(ChangeRollout rollout) {
    Map<String, String> files = published();
    contents(rollout).forEach((file, content) -> files.compute(file, (name, old) -> content));
    return files;
  }

  private void promoteAll() {
    running().forEach(this::promote);
  }

  private void stop(ChangeRollout rollout) {
    String item = rollout.first().item();
    log.add("halt or abort " + rollout.itemNames());
    checker.stopped(contents(rollout));
    SourceFixture.done(
        random.nextBoolean()
            ? rollouts.abort(NS, item, Publication.ANONYMOUS, NONE)
            : rollouts.updatePlan(
                NS, item, plan -> plan.withStatus(RolloutStatus.HALTED, "Failed."), NONE));
  }

  private void review() {
    if (open().isEmpty()) {
      return;
    }
    ChangeRequest request = pick(open());
    var reviews = new ChangeReviews(requests);
    if (random.nextInt(5) == 0) {
      log.add("reject " + request.itemNames().toList());
      checker.stopped(contents(request));
      SourceFixture.done(reviews.reject(NS, request.number(), request.version(), REVIEWER, "No."));
      return;
    }
    SourceFixture.done(reviews.approve(NS, request.number(), request.version(), REVIEWER, ""));
    var force = isFrozen ? new AuditedOperation("force", "request", "", "", "", Map.of()) : null;
    log.add(
        "publish "
            + request.itemNames().toList()
            + ": "
            + requests
                .publish(NS, request.number(), REVIEWER, force)
                .join()
                .getClass()
                .getSimpleName());
    observeSource(false);
  }

  private void hotFix(String file) {
    var content = new Content("application/yaml", Bytes.utf8("fixed: " + values++));
    log.add("hot fix " + file + " " + content.data().utf8());
    operate(
        List.of(
            new ItemChange(
                file, ItemEdits.put(content, MetadataChange.NONE, ItemVersion.Validation.STRICT))),
        false);
  }

  private void rollBack(String app) {
    long revision = pick(List.copyOf(past.keySet()));
    Map<String, String> before = published();
    Set<Set<String>> canaries = canaryFiles();
    List<ItemChange> changes =
        new Rollback(store.local(), NS).to(Point.ofRevision(revision), app, true);
    log.add("roll back " + app + " to " + view(past.get(revision), app));
    boolean isDone =
        operate(
            fault == Fault.ROLLS_BACK_ONE_FILE_ONLY ? changes.stream().limit(1).toList() : changes,
            true);
    checker.require(Rule.ROLLBACK_RESTORES_A_PAST_STATE, isDone, "the rollback is refused");
    checker.rolledBack(
        app, past.get(revision), canaries, canaryFiles(), differences(before, published()));
  }

  /** Publishes as an operator who has the approvals, and forces the change through a freeze. */
  private boolean operate(List<ItemChange> changes, boolean isRollback) {
    List<ChangeRollout> before = running();
    var changeSet =
        new ChangeSet(NS, changes, Publication.ANONYMOUS)
            .withReviewStatus(ChangeRule.ReviewStatus.FORCED);
    var route = new ChangePipeline.Route(ChangePipeline.ReviewMode.NEVER, null, "ann", 0);
    Submission submission = new ChangePipeline(requests).prepare(store.local(), changeSet, route);
    if (!submission.blockers().isEmpty()) {
      log.add("  refused");
      return false;
    }
    submission.run().join();
    before.stream()
        .filter(rollout -> !canaryFiles().contains(Set.copyOf(rollout.itemNames())))
        .forEach(rollout -> checker.stopped(contents(rollout)));
    checker.operatorWrote(published(), isRollback);
    past.put(store.local().revision(), published());
    return true;
  }

  private void setRule(int newApprovals, boolean frozen) {
    approvals = newApprovals;
    isFrozen = frozen;
    log.add("approvals " + approvals + ", frozen " + frozen);
    var rule =
        new ChangeRule.Update(
            approvals,
            frozen ? List.of(new ChangeRule.Freeze(0, Long.MAX_VALUE / 4, "sale")) : List.of());
    SourceFixture.done(new Namespaces(store).put(NS, SourceFixture.ruleUpdate(rule), NONE));
  }

  private SourceFiles files(Source source) {
    Map<String, byte[]> files = new TreeMap<>();
    checker
        .head()
        .forEach((file, content) -> files.put(file, content.getBytes(StandardCharsets.UTF_8)));
    var checkout =
        new Checkout(commit(checker.commits.size() - 1), files, Map.of(), Map.of(), Set.of());
    return SourceFiles.of(source.settings(), Map.of("", checkout), source.status().latest());
  }

  private Commit commit(int index) {
    String tree =
        Sha256.hex(
            new TreeMap<>(checker.commits.get(index)).toString().getBytes(StandardCharsets.UTF_8));
    return new Commit("%040d".formatted(index), tree, "Ann", "Change", 0, List.of("main"), null);
  }

  private List<BranchStep> stepsTo(SourceRepository repository, Commit head) {
    int known = Integer.parseInt(Source.require(store.local(), NS).status().latest().id());
    return IntStream.range(known + 1, checker.commits.size())
        .mapToObj(i ->
            new BranchStep(
                List.of(commit(i)),
                differences(checker.commits.get(i - 1), checker.commits.get(i))))
        .toList();
  }

  private Map<String, String> published() {
    Map<String, String> files = new TreeMap<>();
    ConfigPages.page(store.local(), NS, "", "", 100)
        .items()
        .forEach(item -> files.put(item.name(), item.node().data().utf8()));
    return files;
  }

  private List<ChangeRollout> running() {
    return ChangeRollout.list(store.local(), NS).stream()
        .filter(rollout -> !rollout.first().isHalted())
        .toList();
  }

  private Optional<ChangeRollout> anyRollout() {
    return running().isEmpty() ? Optional.empty() : Optional.of(pick(running()));
  }

  private Set<Set<String>> canaryFiles() {
    return running().stream()
        .map(rollout -> Set.copyOf(rollout.itemNames()))
        .collect(Collectors.toSet());
  }

  private List<ChangeRequest> open() {
    return ChangeRequest.page(
            store.local(), NS, 1_000_000, request -> request.resolution() == null, 100)
        .entries();
  }

  /** Returns the contents by file, which are null for a deletion. */
  private static Map<String, String> contents(ChangeRollout rollout) {
    Map<String, String> contents = new TreeMap<>();
    rollout
        .items()
        .forEach(part ->
            contents.put(part.item(), part.isDeletion() ? null : part.content().data().utf8()));
    return contents;
  }

  private static Map<String, String> contents(ChangeRequest request) {
    Map<String, String> contents = new TreeMap<>();
    request
        .items()
        .forEach(item ->
            contents.put(item.name(), item.isDeletion() ? null : item.content().data().utf8()));
    return contents;
  }

  private SourceProgress progress() {
    return SourceProgress.of(store.local(), Source.require(store.local(), NS));
  }

  private String value() {
    return "value: " + values++;
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  @Override
  public void close() {
    store.close();
  }
}
