package dev.muster.config.change.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.config.WriteResult;
import dev.muster.config.harm.Harm;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.RolloutPlan.RolloutStatus;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.error.ErrorCode;
import dev.muster.format.selector.Selector;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What happens to a request after another was published, or after its canary was aborted. */
class RebaseAndRetryTest extends ChangeRequestFixture {
  private static final RolloutPlan CANARY =
      RolloutPlan.of(RolloutSteps.parse("10:1h,100"), Selector.all(), 0);

  private static Proposal withPlan(String item, String text, RolloutPlan plan) {
    return new Proposal(item, content(text), MetadataChange.NONE, null, plan);
  }

  private WriteResult rebaseAfter(String item, String base, String published, String own) {
    put(configs, item, base.replace('|', '\n')).join();
    long first = createRequest(proposal(item, published.replace('|', '\n')));
    long second = createRequest(proposal(item, own.replace('|', '\n')));
    publish(first);
    WriteResult rebased = requests.rebase("n", second, actor("ann")).join();
    return rebased instanceof WriteResult.Rejected ? rebased : publish(second);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          a.yml;        a: 1|b: 1|;       a: 2|b: 1|;       a: 1|b: 2 # why|;  a: 2|b: 2 # why|
          a.yml;        a: 1;             a: 1|b: 1;        a: 1|c: 1;         a: 1|b: 1|c: 1|
          a.yml;        a: 1|b: 1|;       a: 2|b: 1|;       a: 2|b: 2|;        a: 2|b: 2|
          a.properties; a=1|b=1|c=1|;     a=2|b=1|c=1|;     a=1|c=1|;          a=2|c=1|
          a.json;       {"a":1,"b":1};    {"a":2,"b":1};    {"a":1,"b":2};     {"a":2,"b":2}
          a.json;       {"s":[1],"t":[1]}; {"s":[2],"t":[1]}; {"s":[1],"t":[2]}; {"s":[2],"t":[2]}
          a.yml;        s:|- 1|- 2|- 3|;  s:|- 9|- 2|- 3|;  s:|- 1|- 2|- 8|;   s:|- 9|- 2|- 8|
          a.txt;        one|two|;         ONE|two|;         one|TWO|;          ONE|TWO|
          """)
  void aRebaseKeepsBothEdits(
      String item, String base, String published, String own, String merged) {
    assertInstanceOf(WriteResult.RequestUpdated.class, rebaseAfter(item, base, published, own));
    assertEquals(merged.replace('|', '\n'), read(item));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          a.yml;        a: 1|b: 1|;       a: 2|b: 2|;       a: 3|b: 1|;        a: 3|b: 2|
          a.yml;        a: 1|b: 1|;       a: 99|b: 1|;      b: 1|;             b: 1|
          a.properties; a=1|;             a=1|b=1|;         a=1|b=2|;          a=1|b=2|
          a.txt;        one|two|;         99|two|;          2|two|;            2|two|
          """)
  void aRebaseDiscardsAPublishedValueOnlyIfThatIsAllowed(
      String item, String base, String published, String own, String merged) {
    assertRejected(ErrorCode.HARMFUL_CHANGE, rebaseAfter(item, base, published, own));
    assertRejected(ErrorCode.BASE_MOVED, publish(2));

    requests.withInitiator(allowing(Harm.OVERWRITE)).rebase("n", 2, actor("ann")).join();
    assertEquals(Set.of(Harm.OVERWRITE), find(2).publication().allowed());
    publish(2);
    assertEquals(merged.replace('|', '\n'), read(item));
  }

  @Test
  void anAllowedOverwriteDoesNotCoverALaterValue() {
    rebaseAfter("a.yml", "a: 1", "a: 99", "a: 2");
    requests.withInitiator(allowing(Harm.OVERWRITE)).rebase("n", 2, actor("ann")).join();
    put(configs, "a.yml", "a: 100").join();
    assertRejected(ErrorCode.HARMFUL_CHANGE, requests.rebase("n", 2, actor("ann")).join());
  }

  @Test
  void aRebasedDeletionDiscardsWhatWasPublished() {
    put(configs, "a.yml", "a: 1").join();
    long number = createRequest(proposal("a.yml", null));
    put(configs, "a.yml", "a: 99").join();
    assertRejected(ErrorCode.HARMFUL_CHANGE, requests.rebase("n", number, actor("ann")).join());
  }

  @Test
  void anEditOfAListElementIsRefusedAfterTheElementsHaveMoved() {
    String a = "- host: a|  port: 80|";
    WriteResult result =
        rebaseAfter(
            "a.yml",
            "servers:|" + a + "- host: b|  port: 80|",
            "servers:|- host: new|  port: 80|" + a + "- host: b|  port: 80|",
            "servers:|" + a + "- host: b|  port: 81|");
    assertRejected(ErrorCode.BASE_MOVED, result);
  }

  @Test
  void overlappingEditsAreRefused() {
    assertRejected(ErrorCode.BASE_MOVED, rebaseAfter("a.txt", "1|2|3|", "x|y|3|", "1|v|w|"));
  }

  @Test
  void itemsWithDifferentRolloutsGetOne() {
    put(configs, "a", "1").join();
    put(configs, "b", "1").join();
    var faster =
        RolloutPlan.of(RolloutSteps.parse("50:1m,100"), Selector.all(), 0).withHealthGate("till");
    publish(createRequest(withPlan("a", "2", CANARY), withPlan("b", "2", faster)));
    ChangeRollout rollout = ChangeRollout.find(store.local(), "n", "a");
    assertEquals(List.of("a", "b"), rollout.itemNames());
    assertEquals("10:1h,100 till", rollout.plan().steps() + " " + rollout.plan().service());

    var zoned = RolloutPlan.of(CANARY.steps(), Selector.parse("zone=a"), 0);
    assertRejected(
        ErrorCode.INAPPLICABLE_CHANGE,
        requests
            .create("n", List.of(withPlan("c", "1", CANARY), withPlan("d", "1", zoned)), "ann", ANN)
            .join());
  }

  @Test
  void anAbortedRequestKeepsItsContentAndReasonAndCanBeCorrected() {
    put(configs, "a", "1").join();
    long number = createRequest(withPlan("a", "bad", CANARY));
    for (int attempt = 0; attempt < 2; attempt++) {
      assertInstanceOf(WriteResult.RequestUpdated.class, publish(number));
      rollouts
          .updatePlan("n", "a", plan -> plan.withStatus(RolloutStatus.HALTED, "No pool."), NONE)
          .join();
      rollouts.abort("n", "a", ANN, NONE).join();
      assertEquals("bad", find(number).items().get(0).content().data().utf8());
      assertEquals("No pool.", find(number).endedCanary(store.local(), "n").reason());
    }
    requests.revise("n", number, List.of(proposal("a", "good")), actor("ann"), ANN).join();
    assertEquals("open", find(number).state());
    publish(number);
    assertEquals("good", read("a"));
  }
}
