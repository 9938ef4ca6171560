package dev.muster.service.problem;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.config.application.process.ManualProcesses;
import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.application.process.Reading;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.RolloutWriter;
import dev.muster.config.delivery.DeliveryRecorder;
import dev.muster.config.delivery.UnusedKeys;
import dev.muster.config.item.Content;
import dev.muster.config.item.Publication;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.store.core.Bytes;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.supervision.traffic.Arrival.Role;
import dev.muster.supervision.traffic.CountingProcess;
import dev.muster.supervision.traffic.RequestCounts;
import dev.muster.supervision.traffic.Traffic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when failing requests are blamed on a change, and when they are not. */
class RequestProblemsTest {
  private static final long MINUTE = 60_000;
  private static final String OWN = "cart.yml";
  private static final String SHARED = "application.yml";
  private static final Precondition ANY = new Precondition.None();

  private long now = 1_800_000_000_000L;
  private final ClusterClock clock = () -> now;
  private final LocalStore store = new LocalStore(() -> now, Runnable::run);
  private final DirectChanges items = new DirectChanges(store);
  private final Traffic traffic = new Traffic(clock);
  private final RequestProblems problems = new RequestProblems(traffic, clock);
  private final List<CountingProcess> running = new ArrayList<>();
  private final Set<String> everBlamed = new HashSet<>();
  private List<Finding> found = List.of();
  private List<Finding> notices = List.of();
  private int loggedErrors;

  @BeforeEach
  void startTheApplication() {
    new Namespaces(store).ensure("shop").join();
    write(OWN);
    write(SHARED);
    start("cart-1", true);
    run(3 * MINUTE, 0);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void warnsAfterOnePollAndForAsLongAsRequestsFail() {
    long revision = change(OWN);
    now += 30_000;
    running.get(0).serve(44, 41);
    traffic.record(running.get(0).report());
    assertEquals(
        List.of(
            "(revision %d): cart failed 41 of 44 requests with the change, and 0 of 360 without it."
                .formatted(revision)),
        problems.find(store.local()).stream().map(Finding::detail).toList());

    change(SHARED);
    run(90 * MINUTE, 9);
    assertEquals(1, found.size());
    assertEquals(Set.of(OWN), everBlamed);
    run(MINUTE, 0);
    assertEquals(List.of(), found);
  }

  @Test
  void namesAWorkersLoggerForAsLongAsItFails() {
    long revision = change(OWN);
    loggedErrors = 2;
    idle(MINUTE);
    assertEquals(
        List.of(
            "(revision %d): a process of cart logged 24 errors from `Job` with the change, against none in as much time without it."
                .formatted(revision)),
        found.stream().map(Finding::detail).toList());
    idle(30 * MINUTE);
    assertEquals(1, found.size());
    loggedErrors = 0;
    idle(20_000);
    assertEquals(List.of(), found);
  }

  @Test
  void isQuietIfALoggerFailsLaterOrAlways() {
    change(OWN);
    idle(3 * MINUTE);
    loggedErrors = 2;
    idle(MINUTE);
    change(SHARED);
    idle(3 * MINUTE);
    assertEquals(Set.of(), everBlamed);
  }

  @Test
  void endsWithARecoveryAndStaysAwayInALaterOutage() {
    change(OWN);
    run(MINUTE, 10);
    assertEquals(1, found.size());
    run(10_000, 0);
    assertEquals(List.of(), found);
    run(130_000, 0);
    run(MINUTE, 10);
    assertEquals(List.of(), found);
  }

  @ParameterizedTest
  @CsvSource({"5000, 10", "60000, 10", "1200000, 2"})
  void isQuietIfTheFailuresAreOlder(long millis, int failed) {
    run(millis, failed);
    change(OWN);
    run(5 * MINUTE, failed);
    assertEquals(Set.of(), everBlamed);
  }

  @Test
  void isQuietIfTheFailuresBeginLaterOrTheItemIsNotRead() {
    change(OWN);
    run(3 * MINUTE, 0);
    change("pay.yml");
    run(MINUTE, 10);
    assertEquals(Set.of(), everBlamed);
  }

  @Test
  void blamesOnlyTheSecondOfTwoChanges() {
    change(SHARED);
    run(10_000, 0);
    change(OWN);
    run(MINUTE, 10);
    assertEquals(Set.of(OWN), everBlamed);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theChangeBeforeABadCanaryIsNotBlamed(boolean isPublished) {
    change(SHARED);
    run(19_000, 0);
    var rollouts = new RolloutWriter(store);
    var content = new Content("text/plain", Bytes.utf8("a: bad"));
    rollouts.put("shop", OWN, content, RolloutPlan.NONE, 0, Publication.ANONYMOUS, ANY).join();
    running.get(0).role = Role.CANARY;
    running.get(0).applyChange();
    run(MINUTE, 10);
    if (isPublished) {
      rollouts.promote("shop", OWN, Publication.ANONYMOUS, ANY, (state, rollout) -> true).join();
    } else {
      rollouts.abort("shop", OWN, Publication.ANONYMOUS, ANY).join();
    }
    running.get(0).role = Role.NONE;
    run(MINUTE, 10);
    assertEquals(isPublished ? Set.of(OWN) : Set.of(), everBlamed);
  }

  @Test
  void blamesADeletedFile() {
    write("cart.properties");
    run(MINUTE, 0);
    items.delete("shop", "cart.properties", Publication.ANONYMOUS, ANY).join();
    running.forEach(CountingProcess::applyChange);
    run(MINUTE, 10);
    assertEquals(Set.of("cart.properties"), everBlamed);
  }

  @Test
  void blamesAValueThatActsAtTheNextStart() {
    change(OWN);
    run(30 * MINUTE, 0);
    running.clear();
    start("cart-2", true);
    run(30_000, 10);
    assertEquals(Set.of(OWN), everBlamed);
  }

  @ParameterizedTest
  @CsvSource({"true, cart-1", "true, cart-2", "false, cart-2"})
  void blamesAMuchLaterStartOnlyIfTheChangeNeededIt(boolean needsRestart, String successor) {
    report(change(OWN), needsRestart);
    run(120 * MINUTE, 0);
    running.clear();
    start(successor, true);
    run(30 * MINUTE, 10);
    assertEquals(needsRestart ? Set.of(OWN) : Set.of(), everBlamed);
    assertEquals(needsRestart ? 1 : 0, found.size());
  }

  @Test
  void aLiveChangeDoesNotTakeTheBlameForARestart() {
    report(change(OWN), true);
    run(10 * MINUTE, 0);
    change(SHARED);
    run(10 * MINUTE, 0);
    running.clear();
    start("cart-2", true);
    run(MINUTE, 10);
    assertEquals(Set.of(OWN), everBlamed);
  }

  @Test
  void isQuietIfAnEarlierRestartWentWell() {
    report(change(OWN), true);
    for (int failed : List.of(0, 10)) {
      run(70 * MINUTE, 0);
      running.clear();
      start("cart-new-" + failed, true);
      run(20 * MINUTE, failed);
    }
    assertEquals(Set.of(), everBlamed);
  }

  @ParameterizedTest
  @CsvSource({"3, 2, 1", "10, 2, 1", "180, 0, 1", "10, 20, 0", "180, 2, 0"})
  void blamesTheFirstRequestsOfAQuietApplication(int minutes, int successes, int problems) {
    change(OWN);
    idle(minutes * MINUTE);
    running.get(0).serve(successes, 0);
    idle(MINUTE);
    run(MINUTE, 10);
    assertEquals(problems, found.size());
  }

  @Test
  void ignoresAScannerThatFindsAnIdleApplication() {
    idle(30 * MINUTE);
    change(OWN);
    idle(30 * MINUTE);
    running.get(0).serve(new RequestCounts(500, 0, 500, RequestCounts.NONE.slower()));
    idle(MINUTE);
    assertEquals(Set.of(), everBlamed);
  }

  @Test
  void ignoresASlowStartAndALaptop() {
    change(OWN);
    CountingProcess cold = start("cart-2", true);
    cold.serve(new RequestCounts(500, 0, 0, Collections.nCopies(6, 500L)));
    start("laptop", false).serve(500, 500);
    run(MINUTE, 0);
    assertEquals(Set.of(), everBlamed);
  }

  @Test
  void namesAnotherApplicationsChangeWithoutBlamingIt() {
    run(15 * MINUTE, 0);
    write("gateway.yml");
    run(MINUTE, 9, 6);
    write("later.yml");
    run(10 * MINUTE, 9, 6);
    assertEquals(
        List.of("cart [gateway.yml] 67% get a 5xx status, against 0% before 2027-01-15T08:18:00Z"),
        notices.stream()
            .map(each -> each.subject() + " " + each.items() + " " + each.detail())
            .toList());
    assertEquals(Set.of(), everBlamed);

    run(MINUTE, 0);
    assertEquals(List.of(), notices);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givesNoNoticeWithoutARecentChangeOrBesideAWarning(boolean hasOwnChange) {
    run(15 * MINUTE, 0);
    if (hasOwnChange) {
      change(OWN);
    }
    run(MINUTE, 7);
    assertEquals(List.of(), notices);
  }

  private CountingProcess start(String client, boolean mayRegister) {
    var records = new ManualProcesses(store);
    var identity = new Identity(client, "cart", "", "rest", Kind.OWN, Map.of(), mayRegister);
    List.of(OWN, SHARED).forEach(item -> records.record("shop", identity, Reading.ofItem(item, 1)));
    records.flush();
    var process = new CountingProcess(client, clock);
    running.add(process);
    return process;
  }

  private long change(String item) {
    write(item);
    running.forEach(CountingProcess::applyChange);
    return store.local().revision();
  }

  private void report(long revision, boolean needsRestart) {
    new DeliveryRecorder(
            store,
            "here",
            () -> now,
            (task, delay) -> task.run(),
            () -> {},
            DeliveryRecorder.FailureHandler.NONE)
        .recordValid("shop", OWN, "cart-1", revision, needsRestart, UnusedKeys.NONE)
        .join();
  }

  private void write(String item) {
    items
        .put("shop", item, "text/plain", Bytes.utf8("a: " + now), Publication.ANONYMOUS, ANY)
        .join();
  }

  private void idle(long millis) {
    run(millis, 0, 0);
  }

  private void run(long millis, int failed) {
    run(millis, 10, failed);
  }

  /** Every five seconds, lets each process serve some requests, and scans for problems. */
  private void run(long millis, int all, int failed) {
    for (long end = now + millis; now < end; ) {
      now += 5_000;
      for (CountingProcess each : running) {
        each.serve(all, failed);
        each.sources.log("com.acme.Job", loggedErrors);
        traffic.record(each.report());
      }
      List<Finding> problemsNow = problems.find(store.local());
      found =
          problemsNow.stream().filter(each -> each.kind() == ProblemKind.REQUESTS_FAILING).toList();
      notices =
          problemsNow.stream()
              .filter(each -> each.kind() == ProblemKind.APPLICATION_FAILING)
              .toList();
      found.forEach(problem -> everBlamed.addAll(problem.items()));
    }
  }
}
