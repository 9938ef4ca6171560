package dev.muster.store.core;

import static dev.muster.store.core.Edits.createNode;
import static dev.muster.store.core.Edits.delete;
import static dev.muster.store.core.Edits.increment;
import static dev.muster.store.core.Edits.put;
import static dev.muster.store.core.Edits.setData;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link Change.Add}. */
class AdditionTest {
  private final StateFixture fixture = new StateFixture();

  private static List<Long> sums(Reply.Done done) {
    return done.results().stream().map(Reply.ChangeResult::sum).toList();
  }

  @Test
  void theFirstAdditionCreatesTheNumber() {
    assertEquals(List.of(5L), sums(fixture.commit(increment("/n", 5))));
    assertEquals(List.of("1 CREATED /n"), fixture.events());
    assertEquals(NodeLifetime.persistent(), fixture.stat("/n").lifetime());
    assertEquals(List.of(-2L), sums(fixture.commit(increment("/n", -7))));
    assertEquals(List.of("2 DATA_CHANGED /n"), fixture.events());
    assertEquals("-2", fixture.node("/n").data().utf8());
    assertEquals(List.of(0L), sums(fixture.commit(increment("/zero", 0))));
    assertEquals("0", fixture.node("/zero").data().utf8());
  }

  @Test
  void eachAdditionReportsItsSum() {
    Reply.Done done =
        fixture.commit(
            increment("/n", 1),
            createNode("/a"),
            increment("/n", 1),
            setData("/n", "7"),
            increment("/n", 0));
    assertEquals(Arrays.asList(1L, null, 2L, null, 7L), sums(done));
    Reply.ChangeResult deleted = fixture.commit(increment("/n", 1), delete("/n")).results().get(0);
    assertEquals(8, deleted.sum());
    assertNull(deleted.stat());
  }

  @Test
  void keepsAttributes() {
    fixture.commit(put("/n", "1", Map.of("unit", "s")));
    fixture.commit(increment("/n", 1));
    assertEquals(Map.of("unit", "s"), fixture.node("/n").attributes());
  }

  @Test
  void addingZeroChangesNothing() {
    fixture.commit(increment("/n", 5));
    State before = fixture.state();
    Reply.Done done = fixture.commit(increment("/n", 0));
    assertEquals(
        new Reply.ChangeResult(Path.of("/n"), fixture.stat("/n"), 5L), done.results().get(0));
    assertEquals(1, done.revision());
    fixture.assertSameContent(before);
  }

  @ParameterizedTest
  @CsvSource({
    "9223372036854775807, 1",
    "9223372036854775800, 8",
    "-9223372036854775808, -1",
    "-1, -9223372036854775808"
  })
  void rejectsOverflow(long number, long delta) {
    fixture.commit(put("/n", Long.toString(number)));
    assertEquals(
        number,
        fixture.assertRejected(RejectionReason.NUMBER_OVERFLOW, increment("/n", delta)).actual());
    long extreme = delta < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
    assertEquals(List.of(extreme), sums(fixture.commit(increment("/n", extreme - number))));
  }

  /** Only the output of {@link Long#toString(long)} is a number, so that all nodes always agree. */
  @ParameterizedTest
  @ValueSource(
      strings = {"", " ", "-", "+1", "-0", "01", "1 ", "1.0", "\u0661", "9223372036854775808"})
  void rejectsNonCanonicalNumbers(String text) {
    fixture.commit(put("/n", text));
    fixture.assertRejected(RejectionReason.NOT_A_NUMBER, increment("/n", 1));
  }
}
