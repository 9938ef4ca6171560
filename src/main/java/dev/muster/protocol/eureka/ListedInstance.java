package dev.muster.protocol.eureka;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.service.discovery.InstanceView;
import dev.muster.store.core.Stat;
import java.util.List;

/** An instance as consumers see it, encoded once for all responses. */
record ListedInstance(
    AppAndId key,
    long revision,
    long modifiedMillis,
    EurekaStatus status,
    String vip,
    String secureVip,
    String json) {
  private static final List<EurekaField> OPTIONAL =
      List.of(
          EurekaField.APP_GROUP,
          EurekaField.HOME_PAGE_URL,
          EurekaField.STATUS_PAGE_URL,
          EurekaField.HEALTH_CHECK_URL,
          EurekaField.SECURE_HEALTH_CHECK_URL,
          EurekaField.VIP,
          EurekaField.SECURE_VIP,
          EurekaField.ASG_NAME);
  private static final String ADDED = "ADDED";

  record AppAndId(String app, String id) {}

  static ListedInstance of(String service, InstanceView view) {
    InstanceInfo info = InstanceMapping.toEureka(service, view);
    var rules = StatusRules.of(info, view.isDrained() || view.instance().weight() == 0);
    EurekaStatus status = rules.effectiveStatus();
    EurekaStatus override = rules.override();
    if (!rules.isDraining()) {
      status = status == EurekaStatus.UP && !view.acceptsTraffic() ? EurekaStatus.DOWN : status;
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
        encode(
            key.app,
            info.with(EurekaField.STATUS, status).with(EurekaField.OVERRIDE, override),
            stat.createdMillis(),
            stat.modifiedMillis()));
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
        json.substring(0, json.lastIndexOf(ADDED)) + "DELETED\"}");
  }

  static String encode(String app, InstanceInfo info, long createdMillis, long modifiedMillis) {
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("instanceId", info.text(EurekaField.INSTANCE_ID))
            .put("hostName", info.text(EurekaField.HOST_NAME))
            .put("app", app)
            .put("ipAddr", info.text(EurekaField.IP_ADDRESS))
            .put("status", info.text(EurekaField.STATUS))
            .put("overriddenStatus", info.text(EurekaField.OVERRIDE));
    json.putObject("port")
        .put("@enabled", Boolean.toString(info.flag(EurekaField.PORT_ENABLED)))
        .put("$", info.number(EurekaField.PORT));
    json.putObject("securePort")
        .put("@enabled", Boolean.toString(info.flag(EurekaField.SECURE_PORT_ENABLED)))
        .put("$", info.number(EurekaField.SECURE_PORT));
    json.put("countryId", info.number(EurekaField.COUNTRY_ID));
    boolean amazon = info.text(EurekaField.DATA_CENTER).equals("Amazon");
    ObjectNode dataCenter =
        json.putObject("dataCenterInfo")
            .put(
                InstanceInfo.TYPE_MARKER,
                "com.netflix.appinfo."
                    + (amazon ? "AmazonInfo" : "InstanceInfo$DefaultDataCenterInfo"))
            .put("name", info.text(EurekaField.DATA_CENTER));
    if (amazon) {
      info.dataCenter().forEach(dataCenter.putObject("metadata")::put);
    }
    json.putObject("leaseInfo")
        .put("renewalIntervalInSecs", info.number(EurekaField.RENEWAL_SECONDS))
        .put("durationInSecs", info.number(EurekaField.LEASE_SECONDS))
        .put("registrationTimestamp", createdMillis)
        .put("lastRenewalTimestamp", modifiedMillis)
        .put("evictionTimestamp", 0)
        .put("serviceUpTimestamp", createdMillis);
    info.metadata().forEach(json.putObject("metadata")::put);
    OPTIONAL.stream()
        .filter(info.fields()::containsKey)
        .forEach(field -> json.put(field.path, info.text(field)));
    return json.put("isCoordinatingDiscoveryServer", "false")
        .put("lastUpdatedTimestamp", Long.toString(modifiedMillis))
        .put(
            "lastDirtyTimestamp",
            Long.toString(info.dirtyMillis() == 0 ? createdMillis : info.dirtyMillis()))
        .put("actionType", ADDED) // Last, for deleted(). Clients treat MODIFIED the same way.
        .toString();
  }
}
