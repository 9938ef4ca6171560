package dev.muster.service.config.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.access.identity.Identity;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.BundleChanges;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.Caller;
import dev.muster.service.Policy;
import dev.muster.service.RequestLimits;
import io.quarkus.test.junit.QuarkusTest;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.subscription.Cancellable;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

@QuarkusTest
class TransferServiceTest {
  @Inject TransferService transfers;
  @Inject Policy policy;

  private final AtomicInteger reads = new AtomicInteger();

  /** Returns an import whose source never finishes. */
  private Uni<?> stalledImport(Identity identity) {
    Call call = new Call(policy, new Caller(identity, "127.0.0.1", "", null, Map.of()));
    Uni<Bundle> source = Uni.createFrom().emitter(emitter -> reads.incrementAndGet());
    return transfers.importBundle(
        call,
        "shop",
        "",
        source,
        new TransferOptions(
            BundleChanges.Mode.MERGE,
            null,
            false,
            new ChangeOptions(true, false, ChangePipeline.ReviewMode.NEVER, null)));
  }

  private static ErrorCode failure(Uni<?> result) {
    return assertThrows(MusterException.class, () -> result.await().atMost(Duration.ofSeconds(30)))
        .code();
  }

  @Test
  void sourceIsNotReadWithoutPermission() {
    Identity withoutRoles = new Identity(Identity.Kind.CERTIFICATE, "guest", List.of());
    assertEquals(ErrorCode.NOT_ALLOWED, failure(stalledImport(withoutRoles)));
    assertEquals(0, reads.get());
  }

  @Test
  void sourceIsNotReadAboveTheConcurrencyLimit() {
    int max = RequestLimits.CONCURRENT_TRANSFERS_MAX;
    List<Cancellable> running = new ArrayList<>();
    try {
      for (int i = 0; i < max; i++) {
        running.add(stalledImport(Identity.ANYONE).subscribe().with(result -> {}));
      }
      assertEquals(ErrorCode.TOO_MANY_TRANSFERS, failure(stalledImport(Identity.ANYONE)));
      assertEquals(max, reads.get());

      running.remove(0).cancel();
      running.add(stalledImport(Identity.ANYONE).subscribe().with(result -> {}));
      assertEquals(max + 1, reads.get());
    } finally {
      running.forEach(Cancellable::cancel);
    }
  }
}
