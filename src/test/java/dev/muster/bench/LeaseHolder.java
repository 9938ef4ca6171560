package dev.muster.bench;

import dev.muster.bench.FleetConnection.Response;
import java.util.function.Consumer;

/** A process that renews a lease, and watches its configuration and one service. */
abstract class LeaseHolder extends SimulatedProcess {
  private static final long RENEWAL_MILLIS = 5_000;

  LeaseHolder(Fleet fleet, int number, String token, int connectMillis) {
    super(fleet, number, token, connectMillis);
  }

  abstract void renew(Consumer<Response> then);

  final void onRenewed() {
    fleet.longestGapMillis =
        Math.max(fleet.longestGapMillis, renewedMillis == 0 ? 0 : nowMillis() - renewedMillis);
    renewedMillis = nowMillis();
    fleet.after(
        RENEWAL_MILLIS - random.nextLong(RENEWAL_MILLIS / 10),
        () -> fleet.serverUp.thenRunAsync(this::renewUnlessStopped, fleet.loop));
  }

  private void renewUnlessStopped() {
    if (!isStopped) {
      long sentMillis = nowMillis();
      renew(response -> {
        fleet.slowestRenewalMillis = Math.max(fleet.slowestRenewalMillis, nowMillis() - sentMillis);
        onRenewal(response);
      });
    }
  }

  private void onRenewal(Response response) {
    if (response.status() == 404) {
      fleet.lostLeases++;
      register(() -> {});
    } else {
      onRenewed();
    }
  }
}
