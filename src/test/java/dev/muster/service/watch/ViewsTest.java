package dev.muster.service.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.service.RequestLimits;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ViewsTest {
  private long nanos;
  private final Views views = new Views(() -> nanos);
  private final Object source = new Object();

  private static final class Secret extends View {
    @Override
    protected boolean isSecret() {
      return true;
    }
  }

  @Test
  void sharesAnEncodingUntilItsSourceChanges() {
    byte[] first = views.encoded("a", source, () -> new byte[1]);

    assertSame(first, views.encoded("a", source, () -> new byte[2]));
    assertEquals(3, views.encoded("b", source, () -> new byte[3]).length);
    assertEquals(4, views.encoded("a", new Object(), () -> new byte[4]).length);
    assertEquals(5, views.encoded("a", source, () -> new byte[5]).length);
  }

  @Test
  void sharesAnEncodingAmongEqualValues() {
    byte[] first = views.encodedValue("a", List.of(1, 2), () -> new byte[1]);

    assertSame(first, views.encodedValue("a", List.of(1, 2), () -> new byte[2]));
    assertEquals(3, views.encodedValue("a", List.of(1), () -> new byte[3]).length);
  }

  @Test
  void onlyTheFirstCallerOfASlowViewNeedsAWorker() {
    Observation<byte[]> first = views.observe("a", source, 0, 7, true, () -> new byte[1]);
    byte[] body = first.value().get();
    Observation<byte[]> second = views.observe("a", source, 0, 7, true, () -> new byte[2]);

    assertTrue(first.slow());
    assertFalse(second.slow());
    assertSame(first.view(), second.view());
    assertSame(body, second.value().get());
    assertTrue(views.observe("a", source, 1, 7, true, () -> new byte[3]).slow());
  }

  @Test
  void sharesAnOversizedBodyWhileARequestHoldsIt() {
    byte[] held =
        views.encoded("a", source, () -> new byte[RequestLimits.ENCODED_RESPONSE_BYTES_MAX + 1]);

    assertSame(held, views.encoded("a", source, () -> new byte[1]));
    assertEquals(1, views.encoded("a", new Object(), () -> new byte[1]).length);
  }

  /** Nothing but the budget holds the body of a secret, so these show what the budget holds. */
  @Test
  void staysWithinItsByteLimit() {
    byte[] body = new byte[RequestLimits.ENCODED_RESPONSE_BYTES_MAX - 1_024];
    List<Secret> all = Stream.generate(Secret::new).limit(50).toList();
    all.forEach(view -> views.keep(view, body));

    assertEquals(
        RequestLimits.ENCODED_BYTES_MAX / body.length,
        all.stream().filter(view -> views.body(view) != null).count());
  }

  @Test
  void skipsOversizedBodies() {
    var view = new Secret();
    views.keep(view, new byte[RequestLimits.ENCODED_RESPONSE_BYTES_MAX + 1]);

    assertNull(views.body(view));
  }

  @Test
  void forgetsASecretAfterTenSecondsHoweverOftenItIsRead() {
    var view = new Secret();
    byte[] body = views.keep(view, new byte[1]);

    nanos += Views.SECRET_KEPT_FOR.toNanos() - 1;
    assertSame(body, views.body(view));
    nanos++;
    assertNull(views.body(view));
  }

  @Test
  void keepsTheNewestViewsOfAQueryAndDropsTheBodiesOfTheOthers() {
    List<Secret> all = Stream.generate(Secret::new).limit(10).toList();
    for (Secret view : all) {
      views.add("a", view, other -> false);
      views.keep(view, new byte[1]);
    }

    assertEquals(all.subList(2, 10).reversed(), views.of("a"));
    assertEquals(
        List.of(0, 1),
        IntStream.range(0, 10).filter(i -> views.body(all.get(i)) == null).boxed().toList());
  }
}
