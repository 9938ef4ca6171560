package dev.muster.service.problem;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.DiskUsage;
import dev.muster.store.replicated.peer.ClusterNodes.ClusterReport;
import dev.muster.store.replicated.peer.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class MemberProblemsTest {
  private static final long GIB = 1L << 30;
  private static final NodeReport WELL = node(50 * GIB, List.of(), Map.of());

  private long skewMillis;

  @Test
  void findsEachFault() {
    assertEquals(List.of(), find("n1", WELL, WELL, WELL));
    skewMillis = -31_000;
    var broken =
        new NodeReport(
            "2",
            0,
            false,
            0,
            0,
            0,
            0,
            new DiskUsage(GIB, 5),
            null,
            List.of("k"),
            List.of(),
            Map.of("CERTIFICATE_EXPIRED", "", "OF_A_NEWER_VERSION", ""),
            null);
    assertEquals(
        List.of(
            "NO_REDUNDANCY",
            "MEMBER_UNREACHABLE n3",
            "DISK_LOW n1",
            "MEMBER_NOT_READY n2",
            "VERSIONS_DIFFER n2",
            "MEMBER_LAGGING n2",
            "CLOCK_SKEW n2",
            "DISK_FULL n2",
            "MASTER_KEY_UNUSABLE n2",
            "CERTIFICATE_EXPIRED n2"),
        find("n1", node(5 * GIB, List.of(), Map.of()), broken));
    assertEquals("QUORUM_LOST", find(null, WELL).get(0));
  }

  @Test
  void oneRecentBackupIsEnoughButAnOlderNodeProvesNone() {
    NodeReport stale = node(50 * GIB, List.of("backups"), Map.of("BACKUP_STALE", ""));
    NodeReport older = node(50 * GIB, null, Map.of());
    assertEquals(List.of(), find("n1", stale, stale, WELL));
    assertEquals(List.of("BACKUP_STALE"), find("n1", stale, stale, older));
  }

  private static NodeReport node(long freeBytes, List<String> gaps, Map<String, String> findings) {
    return new NodeReport(
        "1",
        0,
        true,
        20_000,
        20_000,
        0,
        0,
        new DiskUsage(100 * GIB, freeBytes),
        null,
        List.of(),
        gaps,
        findings,
        null);
  }

  /** Checks three members, of which those without a report are down. */
  private List<String> find(String leader, NodeReport... reports) {
    var byNode = new TreeMap<String, NodeReport>();
    var silent = new TreeSet<String>();
    List<ClusterStatus.Member> members = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      String name = "n" + (i + 1);
      members.add(new ClusterStatus.Member(name, i < reports.length, null));
      if (i < reports.length) {
        byNode.put(name, reports[i]);
      } else {
        silent.add(name);
      }
    }
    var clock =
        new ClusterClock() {
          @Override
          public long millis() {
            return 0;
          }

          @Override
          public Long skewMillis(String member) {
            return member.equals("n2") ? skewMillis : 0;
          }
        };
    var status = new ClusterStatus("n1", leader, 1, 0, 0, 0, 0, true, members);
    return new MemberProblems()
        .find(status, new ClusterReport(byNode, leader, silent), clock).stream()
            .map(at -> (at.kind() + " " + at.subject()).strip())
            .toList();
  }
}
