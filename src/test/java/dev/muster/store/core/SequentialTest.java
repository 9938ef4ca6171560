package dev.muster.store.core;

import static dev.muster.store.core.Edits.createNode;
import static dev.muster.store.core.Edits.delete;
import static dev.muster.store.core.Edits.path;
import static dev.muster.store.core.Edits.sequential;
import static dev.muster.store.core.Edits.setData;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** Checks that sequential nodes are numbered as in ZooKeeper. */
class SequentialTest {

  @Test
  void suffixCountsAllChildrenEverCreated() {
    StateFixture fixture = new StateFixture();
    fixture.commit(createNode("/q"));
    assertEquals("/q/n-0000000000", name(fixture.commit(sequential("/q/n-"))));
    assertEquals("/q/m-0000000001", name(fixture.commit(sequential("/q/m-"))));
    fixture.commit(createNode("/q/plain"));
    assertEquals("/q/n-0000000003", name(fixture.commit(sequential("/q/n-"))));
  }

  @Test
  void aNumberIsNotUsedAgainAfterDeletions() {
    StateFixture fixture = new StateFixture();
    fixture.commit(createNode("/q"), sequential("/q/n-"), sequential("/q/n-"));
    fixture.commit(delete("/q/n-0000000001"));
    fixture.commit(delete("/q/n-0000000000"));
    assertEquals("/q/n-0000000002", name(fixture.commit(sequential("/q/n-"))));
  }

  @Test
  void rejectedTransactionConsumesNoNumber() {
    StateFixture fixture = new StateFixture();
    fixture.commit(createNode("/q"));
    fixture.assertRejected(RejectionReason.NO_NODE, sequential("/q/n-"), setData("/absent", ""));
    assertEquals("/q/n-0000000000", name(fixture.commit(sequential("/q/n-"))));
  }

  @Test
  void severalInOneTransactionGetNumbersInOrder() {
    StateFixture fixture = new StateFixture();
    fixture.commit(createNode("/q"));
    Reply.Done done = fixture.commit(sequential("/q/b"), sequential("/q/a"), sequential("/q/b"));
    assertEquals(
        List.of("/q/b0000000000", "/q/a0000000001", "/q/b0000000002"),
        done.results().stream().map(outcome -> outcome.path().toString()).toList());
  }

  @Test
  void counterWrapsAroundLikeZooKeeper() {
    StateFixture fixture = new StateFixture(childrenCreated(Integer.MAX_VALUE));
    assertEquals("/q/n-2147483647", name(fixture.commit(sequential("/q/n-"))));
    assertEquals("/q/n--2147483648", name(fixture.commit(sequential("/q/n-"))));
    assertEquals("/q/n--2147483647", name(fixture.commit(sequential("/q/n-"))));
  }

  @Test
  void rejectsExistingNameLikeZooKeeper() {
    StateFixture fixture = new StateFixture();
    fixture.commit(createNode("/q"), createNode("/q/n-0000000001"));
    Reply.Rejected rejected =
        fixture.assertRejected(RejectionReason.NODE_EXISTS, sequential("/q/n-"));
    assertEquals(1, rejected.actual());
    assertTrue(rejected.detail().contains("/q/n-0000000001"), rejected.detail());
  }

  @Test
  void rejectsSuffixThatExceedsPathLimit() {
    StateFixture fixture = new StateFixture();
    String longest = "/" + "x".repeat(Limits.PATH_BYTES_MAX - 1 - 10);
    assertEquals(longest + "0000000000", name(fixture.commit(sequential(longest))));
    Reply.Rejected rejected =
        fixture.assertRejected(RejectionReason.PATH_TOO_LONG, sequential(longest + "x"));
    assertTrue(rejected.detail().contains("4097"), rejected.detail());
  }

  /** Two replicas of one cluster may run under different locales. */
  @Test
  void digitsAreTheSameUnderEveryLocale() {
    Locale before = Locale.getDefault();
    try {
      for (String tag : List.of("ar-EG-u-nu-arab", "hi-IN-u-nu-deva", "th-TH-u-nu-thai", "tr-TR")) {
        Locale.setDefault(Locale.forLanguageTag(tag));
        assertEquals("/n-0000000000", name(new StateFixture().commit(sequential("/n-"))), tag);
      }
    } finally {
      Locale.setDefault(before);
    }
  }

  private static String name(Reply.Done done) {
    return done.results().get(0).path().toString();
  }

  /** Returns a state in which {@code count} children have been created under {@code /q}. */
  private static State childrenCreated(int count) {
    Stat stat = new Stat(1, 0, 1, 0, 1, 0, 1, 0, 0, count, NodeLifetime.persistent());
    Node q = Node.leaf(Bytes.EMPTY, TreePMap.empty(), stat);
    Node root = Node.EMPTY_ROOT.withChild("q", null, q, 1, 0);
    Tree tree = new Tree(root, TreePSet.empty());
    State empty = State.EMPTY;
    assertEquals(count, tree.find(path("/q")).stat().childrenCreated());
    return empty.withChanges(1, 0, tree, empty.sessions(), empty.settings());
  }
}
