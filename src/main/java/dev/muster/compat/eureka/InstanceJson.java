package dev.muster.compat.eureka;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/** Writes an instance in the JSON format that Eureka's servers and clients read. */
public final class InstanceJson {
  public static final String ADDED = "ADDED";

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

  private InstanceJson() {}

  /** Encodes an instance with the action {@link #ADDED}, which is the last field. */
  public static ObjectNode encode(
      String app, InstanceInfo info, long createdMillis, long modifiedMillis) {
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
        .put("actionType", ADDED); // Clients treat MODIFIED the same way.
  }
}
