package dev.muster.migration.zookeeper;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.apache.zookeeper.ZooDefs.Ids.READ_ACL_UNSAFE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Acl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.StatPersisted;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares two real ZooKeeper servers after injecting differences into their in-memory trees. */
class TreeComparisonTest {
  private EmbeddedZooKeeper source;
  private EmbeddedZooKeeper target;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    source = new EmbeddedZooKeeper(directory.resolve("source"));
    target = new EmbeddedZooKeeper(directory.resolve("target"));
  }

  @AfterEach
  void stop() throws IOException {
    source.close();
    target.close();
  }

  @Test
  void findsEachKindOfDifference() throws Exception {
    injectNode("/a", OPEN_ACL_UNSAFE, source, target);
    for (int i = 0; i < 100; i++) {
      injectNode("/a/" + i, OPEN_ACL_UNSAFE, source, target);
    }
    injectNode("/excluded", OPEN_ACL_UNSAFE, source);
    source.tree().createNode("/a/ephemeral", null, OPEN_ACL_UNSAFE, 7, 100, 1, 1);
    assertEquals(new TreeComparison(104, List.of()), compare());

    target.server.setResponseCachingEnabled(false); // The cache assumes that the stat changes.
    target.tree().setData("/a/1", new byte[0], 0, 1, 1);
    target.tree().setACL("/a/2", READ_ACL_UNSAFE, 0);
    target.tree().getNode("/a/3").stat = new StatPersisted(2, 3, 4, 5, 6, 7, 8, 0, 9);
    injectNode("/extra", OPEN_ACL_UNSAFE, target);
    injectNode("/lost", OPEN_ACL_UNSAFE, source);
    assertEquals(
        """
        /a/1 The data differs.
        /a/2 The ACL differs.
        /a/3 The version is 0 on the source and 6 on the target.
        /a/3 The aversion is 0 on the source and 8 on the target.
        /a/3 The ctime is 1 on the source and 4 on the target.
        /a/3 The mtime is 1 on the source and 5 on the target.
        /a/3 The czxid is 1 on the source and 2 on the target.
        /a/3 The mzxid is 1 on the source and 3 on the target.
        /a/3 The pzxid is 1 on the source and 9 on the target.
        /a/3 The sequence counter is 0 on the source and 7 on the target.
        /extra Only on the target.
        /lost Only on the source.
        """,
        compare().differences().stream()
            .map(each -> each.path() + " " + each.reason() + "\n")
            .collect(Collectors.joining()));
  }

  @Test
  void reportsUnreadableZnodes() throws Exception {
    var owner =
        new ACL(
            Acl.ALL, new Id("digest", DigestAuthenticationProvider.generateDigest("app:secret")));
    injectNode("/denied", List.of(owner), source, target);
    injectNode("/masked", List.of(owner, READ_ACL_UNSAFE.get(0)), source, target);
    assertEquals(
        List.of("/denied", "/masked"),
        compare().differences().stream().map(ZnodeFinding::path).toList());
    assertEquals(new TreeComparison(5, List.of()), compare("digest:app:secret"));
    String message = assertThrows(IOException.class, () -> compare("unknown:secret")).getMessage();
    assertTrue(message.contains(source.address()), message);
  }

  private static void injectNode(String path, List<ACL> acl, EmbeddedZooKeeper... servers)
      throws Exception {
    for (EmbeddedZooKeeper server : servers) {
      server.tree().createNode(path, null, acl, 0, -1, 1, 1);
    }
  }

  private TreeComparison compare(String... credentials) throws IOException {
    try (var expected = RemoteTree.connect(source.address(), List.of(credentials));
        var actual = RemoteTree.connect(target.address(), List.of(credentials))) {
      return TreeComparison.of(expected, actual, Set.of("/excluded"));
    }
  }
}
