package dev.muster.store.core;

import static dev.muster.store.core.Edits.add;
import static dev.muster.store.core.Edits.data;
import static dev.muster.store.core.Edits.delete;
import static dev.muster.store.core.Edits.number;
import static dev.muster.store.core.Edits.put;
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
  private final World world = new World();

  private static List<Long> sums(Reply.Done done) {
    return done.outcomes().stream().map(Reply.Outcome::sum).toList();
  }

  @Test
  void theFirstAdditionCreatesTheNumber() {
    assertEquals(List.of(5L), sums(world.done(number("/n", 5))));
    assertEquals(List.of("1 CREATED /n"), world.events());
    assertEquals(Life.persistent(), world.stat("/n").life());
    assertEquals(List.of(-2L), sums(world.done(number("/n", -7))));
    assertEquals(List.of("2 DATA_CHANGED /n"), world.events());
    assertEquals("-2", world.node("/n").data().utf8());
    assertEquals(List.of(0L), sums(world.done(number("/zero", 0))));
    assertEquals("0", world.node("/zero").data().utf8());
  }

  @Test
  void eachAdditionTellsItsOwnSum() {
    Reply.Done done =
        world.done(number("/n", 1), add("/a"), number("/n", 1), data("/n", "7"), number("/n", 0));
    assertEquals(Arrays.asList(1L, null, 2L, null, 7L), sums(done));
    Reply.Outcome gone = world.done(number("/n", 1), delete("/n")).outcomes().get(0);
    assertEquals(8, gone.sum());
    assertNull(gone.stat());
  }

  @Test
  void attributesStay() {
    world.done(put("/n", "1", Map.of("unit", "s")));
    world.done(number("/n", 1));
    assertEquals(Map.of("unit", "s"), world.node("/n").attributes());
  }

  @Test
  void toAddNothingChangesNothing() {
    world.done(number("/n", 5));
    State before = world.state();
    Reply.Done done = world.done(number("/n", 0));
    assertEquals(new Reply.Outcome(Path.of("/n"), world.stat("/n"), 5L), done.outcomes().get(0));
    assertEquals(1, done.revision());
    world.assertSameContent(before);
  }

  @ParameterizedTest
  @CsvSource({
    "9223372036854775807, 1",
    "9223372036854775800, 8",
    "-9223372036854775808, -1",
    "-1, -9223372036854775808"
  })
  void aSumHas64BitsOrIsRefused(long number, long delta) {
    world.done(put("/n", Long.toString(number)));
    assertEquals(number, world.refused(Refusal.NUMBER_OVERFLOW, number("/n", delta)).actual());
    long most = delta < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
    assertEquals(List.of(most), sums(world.done(number("/n", most - number))));
  }

  /** Only the output of {@link Long#toString(long)} is a number, so that all nodes always agree. */
  @ParameterizedTest
  @ValueSource(
      strings = {"", " ", "-", "+1", "-0", "01", "1 ", "1.0", "\u0661", "9223372036854775808"})
  void otherTextsAreNoNumbers(String text) {
    world.done(put("/n", text));
    world.refused(Refusal.NOT_A_NUMBER, number("/n", 1));
  }
}
