package dev.muster.protocol.eureka;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.service.discovery.InstanceView;
import dev.muster.store.core.Stat;
import java.util.List;

/**
 * An instance as consumers see it, encoded once for all responses.
 *
 * @param revision the revision that last changed it
 */
record ListedInstance(
    AppAndId key,
    long revision,
    long modifiedMillis,
    Status status,
    String vip,
    String secureVip,
    String json) {
  private static final List<Field> OPTIONAL =
      List.of(
          Field.APP_GROUP,
          Field.HOME_PAGE_URL,
          Field.STATUS_PAGE_URL,
          Field.HEALTH_CHECK_URL,
          Field.SECURE_HEALTH_CHECK_URL,
          Field.VIP,
          Field.SECURE_VIP,
          Field.ASG_NAME);
  private static final String ADDED = "ADDED";

  record AppAndId(String app, String id) {}

  static ListedInstance of(String service, InstanceView view) {
    InstanceInfo info = InstanceMapping.toEureka(service, view);
    var rules = StatusRules.of(info, view.isDrained() || view.instance().weight() == 0);
    Status status = rules.listed();
    Status override = rules.override();
    if (!rules.isDraining()) {
      status = status == Status.UP && !view.acceptsTraffic() ? Status.DOWN : status;
      // Stork routes to an instance with the override UP, whatever its status is.
      override = override == Status.UP && status == Status.UP ? Status.UP : Status.UNKNOWN;
    }
    var key = new AppAndId(InstanceMapping.app(service), view.id());
    Stat stat = view.stat();
    return new ListedInstance(
        key,
        stat.modifiedRevision(),
        stat.modifiedMillis(),
        status,
        info.text(Field.VIP),
        info.text(Field.SECURE_VIP),
        encode(key.app, info.with(Field.STATUS, status).with(Field.OVERRIDE, override), stat));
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

  private static String encode(String app, InstanceInfo info, Stat stat) {
    ObjectNode json =
        JsonNodeFactory.instance
            .objectNode()
            .put("instanceId", info.text(Field.INSTANCE_ID))
            .put("hostName", info.text(Field.HOST_NAME))
            .put("app", app)
            .put("ipAddr", info.text(Field.IP_ADDRESS))
            .put("status", info.text(Field.STATUS))
            .put("overriddenStatus", info.text(Field.OVERRIDE));
    json.putObject("port")
        .put("@enabled", Boolean.toString(info.flag(Field.PORT_ENABLED)))
        .put("$", info.number(Field.PORT));
    json.putObject("securePort")
        .put("@enabled", Boolean.toString(info.flag(Field.SECURE_PORT_ENABLED)))
        .put("$", info.number(Field.SECURE_PORT));
    json.put("countryId", info.number(Field.COUNTRY_ID));
    boolean amazon = info.text(Field.DATA_CENTER).equals("Amazon");
    ObjectNode dataCenter =
        json.putObject("dataCenterInfo")
            .put(
                InstanceInfo.TYPE_MARKER,
                "com.netflix.appinfo."
                    + (amazon ? "AmazonInfo" : "InstanceInfo$DefaultDataCenterInfo"))
            .put("name", info.text(Field.DATA_CENTER));
    if (amazon) {
      info.dataCenter().forEach(dataCenter.putObject("metadata")::put);
    }
    json.putObject("leaseInfo")
        .put("renewalIntervalInSecs", info.number(Field.RENEWAL_SECONDS))
        .put("durationInSecs", info.number(Field.LEASE_SECONDS))
        .put("registrationTimestamp", stat.createdMillis())
        .put("lastRenewalTimestamp", stat.modifiedMillis())
        .put("evictionTimestamp", 0)
        .put("serviceUpTimestamp", stat.createdMillis());
    info.metadata().forEach(json.putObject("metadata")::put);
    OPTIONAL.stream()
        .filter(info.fields()::containsKey)
        .forEach(field -> json.put(field.path, info.text(field)));
    return json.put("isCoordinatingDiscoveryServer", "false")
        .put("lastUpdatedTimestamp", Long.toString(stat.modifiedMillis()))
        .put(
            "lastDirtyTimestamp",
            Long.toString(info.dirtyMillis() == 0 ? stat.createdMillis() : info.dirtyMillis()))
        .put("actionType", ADDED) // Last, for deleted(). Clients treat MODIFIED the same way.
        .toString();
  }
}
