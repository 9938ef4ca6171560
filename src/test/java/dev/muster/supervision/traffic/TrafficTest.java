package dev.muster.supervision.traffic;

import static dev.muster.supervision.traffic.CountingProcess.CART;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.peer.MemoryPeers;
import dev.muster.store.replicated.peer.Peers;
import dev.muster.supervision.traffic.Arrival.Role;
import dev.muster.supervision.traffic.Arrival.Sender;
import dev.muster.supervision.traffic.SourceCounts.Count;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows reports into the histories and charts of one or more nodes. */
class TrafficTest {
  private static final long START = 1_800_000_000_000L;
  private static final long MINUTE = 60_000;

  private long now = START;
  private final ClusterClock clock = () -> now;
  private final Traffic traffic = new Traffic(clock, 2_000, 10);
  private final CountingProcess process = new CountingProcess("cart-1", clock);

  @Test
  void aFirstReportGivesIntervalsSinceTheStart() {
    var report =
        RequestReport.parse(
            "shop ffffffffffffffff 600000,310,0,2,40,3,0,0,0,0 609000,354,41,2,44,4,1,1,1,1");
    traffic.record(new Arrival("cart", "cart-1", process.sender, Role.NONE, now, report));

    long started = now - 609_000;
    long applied = now - 9_000;
    var before = new RequestCounts(310, 0, 2, List.of(40L, 3L, 0L, 0L, 0L, 0L));
    var after = new RequestCounts(44, 41, 0, List.of(4L, 1L, 1L, 1L, 1L, 1L));
    assertEquals(
        List.of(
            new Interval(started, started, started, applied, before),
            new Interval(started, applied, applied, now, after)),
        process.historyIn(traffic));
    assertEquals(List.of(44L), charted(Chart.Step::total), "ten minutes are not averaged");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "shop 1",
        "shop x 1,0,0,0,0,0,0,0,0,0",
        "a/b 1 1,0,0,0,0,0,0,0,0,0",
        "shop 1 1,0,0",
        "shop 1 1,0,0,0,0,0,0,0,0,0,0",
        "shop 1 1,-1,0,0,0,0,0,0,0,0",
        "shop 1 1,,0,0,0,0,0,0,0,0",
        "shop 1 1,99999999999999999999,0,0,0,0,0,0,0,0",
        "shop 1 1,1,1,1,0,0,0,0,0,0",
        "shop 1 1,5,0,0,1,2,0,0,0,0",
        "shop 1 1,5,0,0,0,0,0,0,0,0 2,4,0,0,0,0,0,0,0,0",
        "shop 1 2,0,0,0,0,0,0,0,0,0 1,0,0,0,0,0,0,0,0,0"
      })
  void refusesMalformedAndImpossibleCounts(String header) {
    assertThrows(IgnoredCountsException.class, () -> RequestReport.parse(header));
  }

  @Test
  void remembersForAMinuteThatMostRequestsHaveFailed() {
    for (int failures : List.of(5, 6)) {
      assertFalse(traffic.mayFailMost("shop", "cart", "cart-1"));
      now += 5_000;
      process.serve(10, failures);
      traffic.record(process.report());
    }
    run(55_000, process);
    assertTrue(traffic.mayFailMost("shop", "cart", "cart-1"));
    run(5_000, process);
    assertFalse(traffic.mayFailMost("shop", "cart", "cart-1"));
  }

  @Test
  void repeatedLateAndDecreasingReportsAddNothing() {
    now += 5_000;
    process.serve(10, 0);
    Arrival late = process.report();
    run(5_000, process);
    traffic.record(process.report());
    traffic.record(late);
    now += 5_000;
    process.serve(-1, 0);
    assertThrows(IgnoredCountsException.class, () -> traffic.record(process.report()));

    assertEquals(List.of(20L), requests());
  }

  @ParameterizedTest
  @CsvSource({"5000, 1", "4600, 1", "1000, 1", "5000, 20"})
  void mergesOldIntervalsExceptBeforeTheLatestChange(long periodMillis, long perMillisecond) {
    long all = periodMillis * perMillisecond;
    long changed = START + 30 * MINUTE / periodMillis * periodMillis;
    while (now < changed + 10 * MINUTE) {
      if (now == changed) {
        process.applyChange();
      }
      process.serve(
          new RequestCounts(all, now < changed ? 0 : all, 0, List.of(all, 9L, 1L, 0L, 0L, 0L)));
      now += periodMillis;
      traffic.record(process.report());
    }

    List<Interval> history = process.historyIn(traffic);
    long end = history.get(0).fromMillis();
    assertTrue(end <= now - 15 * MINUTE, "It covers only " + (now - end));
    for (Interval each : history) {
      assertEquals(end, each.fromMillis());
      end = each.toMillis();
      long length = end - each.fromMillis();
      assertEquals(length * perMillisecond, each.counts().all());
      assertEquals(end > changed ? each.counts().all() : 0, each.counts().serverErrors());
      boolean isFine = end > now - MINUTE || (end <= changed && end > changed - 30_000);
      assertTrue(!isFine || length <= 5_000, each::toString);
    }
    assertEquals(now, end);
  }

  @Test
  void hugeCountsAndConstantChangesDropOnlyTheOldest() {
    long many = 1_000_000_000_000L;
    for (int i = 0; i < 500; i++) {
      process.serve(new RequestCounts(many, many / 2, many / 2, Collections.nCopies(6, many)));
      run(5_000, process);
      process.applyChange();
    }
    List<Interval> history = process.historyIn(traffic);
    assertEquals(Set.of(many + 10), Set.copyOf(requests()));
    assertEquals(now, history.get(history.size() - 1).toMillis());
  }

  @Test
  void unreportedChangesLeaveAGap() {
    run(5_000, process);
    for (int i = 1; i <= 6; i++) {
      now += 100;
      process.serve(i, 0);
      process.applyChange();
    }
    run(5_000, process);
    assertEquals(List.of(10L, 4L, 5L, 6L, 10L), requests());
  }

  @Test
  void aHistoryOutlivesARestartAndEndsAfter15Minutes() {
    run(5_000, process);
    now += 1_000;
    var restarted = new CountingProcess("cart-1", clock);
    run(5_000, restarted);
    assertThrows(IgnoredCountsException.class, () -> traffic.record(process.report()));

    now += 15 * MINUTE;
    traffic.expire(namespace -> true);
    assertEquals(
        List.of(START, START + 6_000),
        process.historyIn(traffic).stream().map(Interval::startedMillis).toList());
    now++;
    traffic.expire(namespace -> true);
    assertEquals(List.of(), requests());
    assertEquals(List.of(20L), charted(Chart.Step::total));
    now += 45 * MINUTE;
    assertEquals(List.of(), charted(Chart.Step::total));
  }

  @Test
  void continuesAfterTheClockHasSteppedBack() {
    run(MINUTE, process);
    now += 5_000;
    RequestReport report = process.report().report();
    now -= 60 * MINUTE;
    traffic.record(new Arrival("cart", "cart-1", process.sender, Role.NONE, now, report));
    assertEquals(
        List.of(now), process.historyIn(traffic).stream().map(Interval::toMillis).toList());
  }

  @Test
  void aReaderTakesOverOnlyFromASilentReader() {
    process.sender = new Sender("old", false);
    run(5_000, process);
    process.sender = new Sender("new", false);
    assertThrows(IgnoredCountsException.class, () -> run(5_000, process));
    now += 2 * MINUTE;
    run(5_000, process);
    assertEquals(List.of(10L, 20L), requests());

    run(5_000, new CountingProcess("cart-1", clock));
    now += 2 * MINUTE;
    assertThrows(IgnoredCountsException.class, () -> run(5_000, process));
    assertEquals(List.of(10L), requests(), "a registrar inherits nothing from a reader");
  }

  @Test
  void aFullNodeKeepsItsProcessesUntilTheyExpire() {
    var small = new Traffic(clock, 1, 1);
    var second = new CountingProcess("cart-2", clock);
    now += 5_000;
    small.record(process.report());
    assertThrows(IgnoredCountsException.class, () -> small.record(second.report()));
    now += 16 * MINUTE;
    small.expire(namespace -> true);
    small.record(second.report());
    assertEquals(1, second.historyIn(small).size());
    small.expire(namespace -> false);
    assertEquals(List.of(), second.historyIn(small));
  }

  @ParameterizedTest
  @CsvSource({"CANARY, 30, 60", "WITHDRAWN, 60, 30"})
  void theChartSplitsATrialAndOmitsReaders(Role role, long with, long without) {
    var laptop = new CountingProcess("laptop", clock);
    laptop.sender = new Sender("ann", false);
    CountingProcess[] all = {
      process, new CountingProcess("cart-2", clock), new CountingProcess("cart-3", clock), laptop
    };
    for (Role next : List.of(Role.NONE, role, Role.NONE)) {
      process.role = next;
      process.applyChange();
      run(15_000, all);
    }
    assertEquals(List.of(90L, 90L, 90L), charted(Chart.Step::total));
    assertEquals(List.of(with), charted(Chart.Step::withChange));
    assertEquals(List.of(without), charted(Chart.Step::withoutChange));
  }

  @Test
  void theChartKeepsAnHourAndAddsALateReportToItsStep() {
    run(130 * MINUTE, process);
    var late = new CountingProcess("cart-2", clock);
    run(15_000, process);
    late.serve(1_000_000, 0);
    Arrival delayed = late.report();
    run(5 * MINUTE, process);
    traffic.record(delayed);
    run(5 * MINUTE, process);

    List<Long> expected = new ArrayList<>(Collections.nCopies(239, 30L));
    expected.set(238 - 40, 1_000_030L);
    assertEquals(expected, charted(Chart.Step::total));
  }

  @Test
  void aStepIsIncompleteUntilAPollingProcessHasReported() {
    var polling = new CountingProcess("cart-2", clock);
    run(15_000, process, polling);
    run(30_000, process);
    Function<Chart.Step, Totals> complete = step -> step.isComplete() ? step.total() : null;
    assertEquals(List.of(60L), charted(complete));
    polling.serve(100, 0);
    traffic.record(polling.report());
    assertEquals(List.of(60L, 80L, 80L), charted(complete));
  }

  @Test
  void sourcesAreSplitAtAChangeAndCharted() {
    var report =
        RequestReport.parse("shop 1 600000,0,0,0,0,0,0,0,0,0 609000,0,0,0,0,0,0,0,0,0")
            .withSources(
                "log:*=0,0 log:a.B$C=0,69 call:stock=2/300,43/344 off:kafka=1,0 later:x=? topic:*=0 topic:orders=3");
    traffic.record(new Arrival("cart", "cart-1", process.sender, Role.NONE, now, report));
    var stock = new Source(Source.Kind.CALL, "stock");
    assertEquals(
        List.of(
            new SourceCounts(
                Map.of(stock, Count.ofReport(2, 300)), new LogLevels(Map.of("kafka", true)), null),
            new SourceCounts(
                Map.of(
                    stock,
                    Count.ofReport(41, 44),
                    new Source(Source.Kind.LOG, "a.B$C"),
                    Count.ofReport(69, 0)),
                new LogLevels(Map.of("kafka", false)),
                new Topics(Map.of("orders", 3L), true))),
        process.historyIn(traffic).stream().map(Interval::sources).toList());
    assertEquals(
        List.of(new Totals(RequestCounts.NONE, 69, 41)),
        traffic.chart(CART).stream().map(Chart.Step::total).filter(Objects::nonNull).toList());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "log:a",
        "log:=1,1",
        "log:<b>=1,1",
        "log:a=1",
        "log:a=1,2,3",
        "log:a=2,1",
        "log:a=1,-1",
        "log:a=1,1 log:a=1,1",
        "topic:a=1,1",
        "topic:<b>=1",
        "call:a=1,1,1,1",
        "call:a=0/0,2/1",
        "call:a=0/2,0/1"
      })
  void refusesMalformedAndImpossibleSources(String header) {
    process.applyChange();
    RequestReport report = process.report().report();
    assertThrows(IgnoredCountsException.class, () -> report.withSources(header));
  }

  @Test
  void theSourcesOfAProcessAreBounded() {
    for (int round = 0; round < 500; round++) {
      for (int i = 0; i < TrafficLimits.LOGGERS_MAX; i++) {
        process.sources.log("x".repeat(98) + i, 100_000_000_000L);
        process.sources.call("x".repeat(98) + i % TrafficLimits.CLIENTS_MAX, 1, 1_000);
      }
      run(5_000, process);
    }
    List<Interval> history = process.historyIn(traffic);
    assertTrue(history.size() < 15, history.size() + " intervals");
    assertEquals(1_600_000_000_000L, Totals.of(history.get(history.size() - 1)).loggedErrors());
    process.sources.log("another", 1);
    assertThrows(IgnoredCountsException.class, process::report);
  }

  @Test
  void relaysBatchesAlthoughOneMemberRefusesAndOneHangs() {
    var peers = new MemoryPeers("a");
    var copy = new Traffic(clock, 2_000, 10);
    MemoryPeers hanging = peers.join("hanging");
    hanging.onRequest(Peers.Topic.TRAFFIC, batch -> new CompletableFuture<>());
    peers.join("refusing");
    var fleet =
        IntStream.range(0, 1_000).mapToObj(i -> new CountingProcess("cart-" + i, clock)).toList();
    try (var relay = new TrafficRelay(traffic, peers);
        var receiver = new TrafficRelay(copy, peers.join("b"))) {
      for (int round = 0; round < 2; round++) {
        now += 5_000;
        for (CountingProcess each : fleet) {
          each.serve(7, round);
          each.sources.call("stock", round, 3);
          relay.record(each.report());
          each.applyChange();
          each.role = Role.CANARY;
        }
        relay.flush();
        receiver.flush();
      }
    }
    assertEquals(List.of(7L, 7L), requests());
    fleet.forEach(each -> assertEquals(each.historyIn(traffic), each.historyIn(copy)));
    assertEquals(traffic.chart(CART), copy.chart(CART));
  }

  /** Lets each process report ten requests every five seconds. */
  private void run(long millis, CountingProcess... processes) {
    for (long end = now + millis; now < end; ) {
      now += 5_000;
      for (CountingProcess each : processes) {
        each.serve(10, 0);
        traffic.record(each.report());
      }
    }
  }

  private List<Long> requests() {
    return process.historyIn(traffic).stream().map(each -> each.counts().all()).toList();
  }

  private List<Long> charted(Function<Chart.Step, Totals> line) {
    return traffic.chart(CART).stream()
        .map(line)
        .filter(Objects::nonNull)
        .map(each -> each.requests().all())
        .toList();
  }
}
