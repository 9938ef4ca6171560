package dev.muster.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.raft.RaftConfig;
import dev.muster.store.raft.tls.MemberTlsFiles;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterMembersTest {

  private static RaftConfig raftConfig(String name, String members, String bindAddress) {
    Map<String, String> values = new HashMap<>();
    values.put("muster.node.name", name);
    values.put("muster.cluster.members", members);
    values.put("muster.cluster.bind-address", bindAddress);
    values.put("muster.data.dir", "somewhere");
    values.put("muster.data.snapshot-log-bytes", "1000000");
    values.values().removeIf(Objects::isNull);
    return ClusterMembers.raftConfig(TestConfig.of(values).muster(), MemberAddressTest.ADDRESS);
  }

  @Test
  void formsSingleNodeClusterWithoutMembers() {
    for (String none : new String[] {null, "", "  "}) {
      RaftConfig config = raftConfig("n1", none, null);
      assertEquals(List.of("n1"), config.members());
      assertEquals(List.of(), config.initialHosts());
      assertEquals(Path.of("somewhere", "raft"), config.directory());
      assertEquals(1_000_000, config.snapshotLogBytes());
    }
  }

  @Test
  void parsesMembersAndBindsOwnAddress() {
    RaftConfig config = raftConfig("b", "a@one:1, b@10.0.0.2:65535 ,c@three.example:7", null);
    assertEquals(List.of("a", "b", "c"), config.members());
    assertEquals("10.0.0.2", config.bindAddress());
    assertEquals(65_535, config.port());
    assertEquals(List.of("one:1", "10.0.0.2:65535", "three.example:7"), config.initialHosts());
    assertEquals("0.0.0.0", raftConfig("b", "a@one:1,b@two:2,c@three:3", "0.0.0.0").bindAddress());
  }

  @Test
  void stripsBracketsFromIpV6Address() {
    RaftConfig config = raftConfig("a", "a@[::1]:7800,b@[::1]:7801,c@[::1]:7802", null);
    assertEquals("::1", config.bindAddress());
    assertEquals(List.of("::1:7800", "::1:7801", "::1:7802"), config.initialHosts());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a | a@h:1,,c@h:3        | name@host:port
          a | a@h:1,b:2           | name@host:port
          a | a@h:1,b@h           | name@host:port
          a | a@h:1,b@h:x         | name@host:port
          a | a@h:1,b@h:-2        | name@host:port
          a | a@h:1,b/c@h:2       | name@host:port
          a | a@h:1,b@h:0         | 1 to 65535
          a | a@h:1,b@h:65536     | 1 to 65535
          a | a@h:1,b@h:1         | same host and port
          a | a@h:1,a@h:2,b@h:3   | distinct
          d | a@h:1,b@h:2         | must include this node, 'd'
          a b |                   | A-Z a-z 0-9
          a | a@h:1,b@h:2,c@h:3,d@h:4,e@h:5,f@h:6,g@h:7,i@h:8 | 1 to 7
          """)
  void explainsInvalidMembers(String name, String members, String expected) {
    IllegalArgumentException error =
        assertThrows(IllegalArgumentException.class, () -> raftConfig(name, members, null));
    assertTrue(error.getMessage().contains(expected), error.getMessage());
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT0S", "PT-1S", "PT0.099S", "PT5M0.001S", "PT2562047788015215H"})
  void rejectsTimeoutOutOfRange(String timeout) {
    MusterConfig config = TestConfig.of("muster.request.timeout=" + timeout).muster();
    IllegalArgumentException error =
        assertThrows(
            IllegalArgumentException.class,
            () -> ClusterMembers.raftConfig(config, MemberAddressTest.ADDRESS));
    assertTrue(error.getMessage().contains("muster.request.timeout"), error.getMessage());
  }

  @Test
  void requiresAllTlsFiles() {
    String members = "muster.cluster.members=n1@h:1,n2@h:2,n3@h:3 ";
    String tls = "muster.cluster.tls.";
    String all = members + tls + "certificate=a " + tls + "key=b " + tls + "ca=c";
    assertEquals(
        new MemberTlsFiles(Path.of("a"), Path.of("b"), Path.of("c"), null),
        ClusterMembers.raftConfig(TestConfig.of(all).muster(), MemberAddressTest.ADDRESS).tls());
    assertNull(
        ClusterMembers.raftConfig(TestConfig.of(members).muster(), MemberAddressTest.ADDRESS)
            .tls());
    for (String missing : List.of("certificate", "key", "ca")) {
      MusterConfig partial =
          TestConfig.of(all.replaceFirst(" " + Pattern.quote(tls + missing) + "=.", "")).muster();
      IllegalArgumentException error =
          assertThrows(
              IllegalArgumentException.class,
              () -> ClusterMembers.raftConfig(partial, MemberAddressTest.ADDRESS));
      assertTrue(error.getMessage().endsWith("Missing: " + tls + missing), error.getMessage());
    }
    MusterConfig nameOnly = TestConfig.of(members + tls + "name=members").muster();
    assertThrows(
        IllegalArgumentException.class,
        () -> ClusterMembers.raftConfig(nameOnly, MemberAddressTest.ADDRESS));
  }
}
