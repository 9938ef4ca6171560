package dev.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.Cancellable;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ConcurrencyLimitTest {
  private final ConcurrencyLimit limit =
      new ConcurrencyLimit(2, ErrorCode.TOO_MANY_SEARCHES, "searches");

  private Cancellable run(Supplier<Uni<HttpResult>> work) {
    return limit.run(work).subscribe().with(response -> {}, failure -> {});
  }

  @Test
  void releasesPermitOnSuccessFailureAndCancellation() {
    Cancellable first = run(() -> Uni.createFrom().nothing());
    for (int i = 0; i < 5; i++) {
      run(() -> Uni.createFrom().item(HttpResult.of(200)));
      run(() -> Uni.createFrom().failure(new IllegalStateException("fails")));
      assertThrows(
          IllegalStateException.class,
          () ->
              run(() -> {
                throw new IllegalStateException("fails at once");
              }));
    }
    run(() -> Uni.createFrom().nothing());
    MusterException rejected =
        assertThrows(
            MusterException.class, () -> run(() -> Uni.createFrom().item(HttpResult.of(200))));
    assertEquals(
        "This node is already running 2 searches. Try again later.",
        String.valueOf(rejected.getMessage()));
    first.cancel();
    run(() -> Uni.createFrom().item(HttpResult.of(200)));
  }

  @Test
  void cancellingFinishedWorkReleasesNoSecondPermit() {
    limit
        .run(() -> Uni.createFrom().item(1))
        .flatMap(done -> Uni.createFrom().nothing())
        .subscribe()
        .with(never -> {})
        .cancel();
    run(() -> Uni.createFrom().nothing());
    run(() -> Uni.createFrom().nothing());
    assertEquals(
        ErrorCode.TOO_MANY_SEARCHES,
        assertThrows(MusterException.class, () -> run(() -> Uni.createFrom().nothing())).code());
  }
}
