package dev.muster.protocol.eureka;

import dev.muster.compat.eureka.EurekaField;
import dev.muster.compat.eureka.EurekaStatus;
import dev.muster.compat.eureka.InstanceInfo;
import dev.muster.compat.eureka.InstanceJson;
import dev.muster.compat.eureka.InstanceMapping;
import dev.muster.discovery.catalog.TrafficStatus.Reason;
import dev.muster.service.discovery.InstanceView;
import dev.muster.store.core.Stat;

/** An instance as consumers see it, encoded once for all responses. */
record ListedInstance(
    AppAndId key,
    long revision,
    long modifiedMillis,
    EurekaStatus status,
    String vip,
    String secureVip,
    String json) {
  record AppAndId(String app, String id) {}

  static ListedInstance of(String service, InstanceView view) {
    InstanceInfo info = InstanceMapping.toEureka(service, view);
    // Spring's health endpoint fails while the application is listed as OUT_OF_SERVICE or DOWN. A
    // pod that uses it as its readiness probe would then never become ready.
    boolean isStarting = view.awaitsReadiness();
    var rules =
        StatusRules.of(
            info, (view.isDrained() && !isStarting) || view.traffic().has(Reason.WEIGHT));
    EurekaStatus status = rules.effectiveStatus();
    EurekaStatus override = rules.override();
    if (!rules.isDraining()) {
      if (status == EurekaStatus.UP && view.traffic().isOut()) {
        status = isStarting ? EurekaStatus.STARTING : EurekaStatus.DOWN;
      }
      // Stork routes to an instance with the override UP, whatever its status is.
      override =
          override == EurekaStatus.UP && status == EurekaStatus.UP
              ? EurekaStatus.UP
              : EurekaStatus.UNKNOWN;
    }
    var key = new AppAndId(InstanceMapping.app(service), view.id());
    Stat stat = view.stat();
    return new ListedInstance(
        key,
        stat.modifiedRevision(),
        stat.modifiedMillis(),
        status,
        info.text(EurekaField.VIP),
        info.text(EurekaField.SECURE_VIP),
        InstanceJson.encode(
                key.app,
                info.with(EurekaField.STATUS, status).with(EurekaField.OVERRIDE, override),
                stat.createdMillis(),
                stat.modifiedMillis())
            .toString());
  }

  /** Returns the delta entry that removes this instance from a client's cache. */
  ListedInstance deleted() {
    return new ListedInstance(
        key,
        revision,
        modifiedMillis,
        status,
        vip,
        secureVip,
        json.substring(0, json.lastIndexOf(InstanceJson.ADDED)) + "DELETED\"}");
  }
}
