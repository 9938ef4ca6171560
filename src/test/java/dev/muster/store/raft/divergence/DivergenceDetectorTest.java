package dev.muster.store.raft.divergence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.divergence.DivergenceDetector.Report;
import dev.muster.store.raft.spi.Halt;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DivergenceDetectorTest {
  private static final List<String> MEMBERS = List.of("n1", "n2", "n3");
  private static final long WRONG = -1;

  private final List<String> halts = new ArrayList<>();
  private String leader = "n2";
  private long nowNanos;
  private final DivergenceDetector detector = newDetector("n1");

  private DivergenceDetector newDetector(String self) {
    return new DivergenceDetector(
        self,
        () -> MEMBERS,
        () -> leader,
        (reason, message, cause) -> halts.add(self + " " + reason + " " + message));
  }

  private void apply(long from, long to) {
    for (long position = from; position <= to; position++) {
      detector.onApplied(position, chain(position));
    }
  }

  private static long chain(long position) {
    return position * 31;
  }

  private void reportSameHash(String member, long position) {
    detector.onReport(member, new Report(position, chain(position)), nowNanos);
  }

  private void reportOtherHash(String member, long position) {
    detector.onReport(member, new Report(position, WRONG), nowNanos);
  }

  /** Advances the clock past the report timeout. */
  private void passReportTimeout() {
    nowNanos += DivergenceDetector.REPORT_TIMEOUT.toNanos();
    detector.checkTimeout(nowNanos);
  }

  private void assertHalted(Halt.Reason reason) {
    assertEquals(1, halts.size(), halts.toString());
    assertTrue(halts.get(0).startsWith("n1 " + reason), halts.toString());
  }

  @Test
  void continuesWhenHashesMatch() {
    assertNull(detector.newest());
    apply(1, 10);
    assertEquals(new Report(10, chain(10)), detector.newest());
    reportSameHash("n2", 10);
    reportSameHash("n3", 7);
    passReportTimeout();
    assertEquals(OptionalLong.empty(), detector.disputedPosition());
    assertEquals(List.of(), halts);
  }

  @Test
  void haltsLeaderThatDiffersFromMajority() {
    leader = "n1";
    apply(1, 10);
    reportOtherHash("n2", 9);
    assertEquals(OptionalLong.of(9), detector.disputedPosition());
    reportOtherHash("n3", 10); // This does not show whether n3 agrees with n2.
    assertEquals(List.of(), halts);
    reportOtherHash("n3", 9);
    assertHalted(Halt.Reason.DIVERGED);
  }

  @Test
  void continuesInMajorityWhenLeaderDiffers() {
    apply(1, 10);
    reportOtherHash("n2", 8);
    reportSameHash("n3", 5); // This does not cover index 8.
    assertEquals(OptionalLong.of(8), detector.disputedPosition());
    reportSameHash("n3", 10);
    assertEquals(OptionalLong.empty(), detector.disputedPosition());
    passReportTimeout();
    assertEquals(List.of(), halts);
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2", "n3"})
  void keepsDataWhenAllThreeDiffer(String leading) {
    leader = leading;
    apply(1, 10);
    reportOtherHash("n2", 10);
    detector.onReport("n3", new Report(10, WRONG - 1), nowNanos);
    assertEquals(List.of(), halts);
    passReportTimeout();
    assertHalted(Halt.Reason.DISPUTED);
    assertTrue(halts.get(0).contains("n2 has ffffffffffffffff, n3 has fffffffffffffffe"));
  }

  @Test
  void haltsAndKeepsDataInTieWithLeader() {
    apply(1, 10);
    reportOtherHash("n2", 10);
    assertEquals(List.of(), halts, "the third member may still report");
    passReportTimeout();
    assertHalted(Halt.Reason.DISPUTED);
  }

  @Test
  void leaderContinuesInTie() {
    leader = "n1";
    apply(1, 10);
    reportOtherHash("n2", 10);
    passReportTimeout();
    leader = null; // The leader is unknown.
    reportOtherHash("n2", 10);
    passReportTimeout();
    assertEquals(List.of(), halts);
  }

  @Test
  void waitsForMemberThatStillReports() {
    apply(1, 10);
    reportOtherHash("n2", 10);
    reportSameHash("n3", 5);
    nowNanos += 1; // Keeps n3's report fresh when the dispute times out.
    reportSameHash("n3", 5);
    nowNanos -= 1;
    passReportTimeout();
    assertEquals(List.of(), halts);
    assertEquals(
        OptionalLong.empty(), detector.disputedPosition(), "the next report opens a new dispute");
    apply(11, 20);
    reportOtherHash("n2", 15);
    assertEquals(OptionalLong.of(15), detector.disputedPosition());
    passReportTimeout(); // n3 has stopped reporting.
    assertHalted(Halt.Reason.DISPUTED);
  }

  @Test
  void ignoresReportsOfNonMembers() {
    apply(1, 10);
    reportOtherHash("n4", 10);
    reportOtherHash("n1", 10);
    assertEquals(OptionalLong.empty(), detector.disputedPosition());
    reportOtherHash("n2", 10);
    reportOtherHash("n4", 10);
    assertEquals(List.of(), halts);
  }

  @Test
  void comparesEarlyReportOnceIndexIsApplied() {
    apply(1, 10);
    reportOtherHash("n2", 15);
    apply(11, 20);
    // Under load, the leader's reports are always ahead of a follower.
    reportOtherHash("n2", 25);
    assertEquals(OptionalLong.of(15), detector.disputedPosition());
  }

  @Test
  void keepsEarlyReportWhenLaterOnesArrive() {
    apply(1, 10);
    reportOtherHash("n2", 15);
    reportOtherHash("n2", 500); // A node that is far behind never reaches the latest report.
    apply(11, 20);
    reportOtherHash("n2", 1_000);
    assertEquals(OptionalLong.of(15), detector.disputedPosition());
  }

  @Test
  void skipsEvictedAndReplacedHashes() {
    apply(1, 10 + DivergenceDetector.HASHES_RETAINED);
    reportOtherHash("n2", 10);
    assertEquals(OptionalLong.empty(), detector.disputedPosition());
    reportOtherHash("n2", 20);
    detector.onRestored();
    assertEquals(OptionalLong.empty(), detector.disputedPosition());
    assertNull(detector.newest());
    reportOtherHash("n2", DivergenceDetector.HASHES_RETAINED);
    reportOtherHash("n2", 0);
    assertEquals(OptionalLong.empty(), detector.disputedPosition());
    assertEquals(List.of(), halts);
  }

  @ParameterizedTest(name = "{0} of three differ")
  @ValueSource(ints = {1, 2, 3})
  void identifiesDivergedNodesUnderLoad(int different) {
    Map<String, DivergenceDetector> detectors = new LinkedHashMap<>();
    MEMBERS.forEach(member -> detectors.put(member, newDetector(member)));
    for (int second = 0; second <= DivergenceDetector.REPORT_TIMEOUT.toSeconds() + 1; second++) {
      for (String from : MEMBERS) {
        int number = MEMBERS.indexOf(from);
        // The nodes are never at the same index when they report.
        for (long position = 1; position <= 100L * second + number; position++) {
          detectors.get(from).onApplied(position, number < different ? number - 10 : 7);
        }
      }
      for (String from : MEMBERS) {
        for (String to : MEMBERS) {
          if (!from.equals(to)) {
            exchange(detectors.get(from), from, detectors.get(to), to);
          }
        }
      }
      nowNanos += 1_000_000_000L;
      detectors.values().forEach(each -> each.checkTimeout(nowNanos));
    }
    List<String> halted =
        halts.stream()
            .map(halt -> halt.replaceFirst(" State diverged at or before.*", ""))
            .sorted()
            .toList();
    if (different == 1) {
      assertEquals(List.of("n1 DIVERGED"), halted.stream().distinct().toList());
    } else {
      assertEquals(
          List.of("n1 DISPUTED", "n2 DISPUTED", "n3 DISPUTED"),
          halted.stream().distinct().toList());
    }
  }

  /** Mirrors {@link HashExchange}. */
  private void exchange(
      DivergenceDetector from, String sender, DivergenceDetector to, String receiver) {
    Report newest = from.newest();
    if (newest != null) {
      to.onReport(sender, newest, nowNanos);
    }
    OptionalLong disputed = from.disputedPosition();
    Report response = disputed.isPresent() ? to.reportAt(disputed.getAsLong()) : null;
    if (response != null) {
      from.onReport(receiver, response, nowNanos);
    }
  }
}
