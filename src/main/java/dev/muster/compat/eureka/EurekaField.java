package dev.muster.compat.eureka;

import java.util.regex.Pattern;

/** The scalar fields of a Eureka registration, named by their path in the JSON document. */
public enum EurekaField {
  INSTANCE_ID("instanceId"),
  HOST_NAME("hostName"),
  IP_ADDRESS("ipAddr"),
  STATUS("status"),
  OVERRIDE("overriddenStatus"),
  PORT("port", Syntax.SIGNED),
  PORT_ENABLED("port.enabled", Syntax.BOOLEAN),
  SECURE_PORT("securePort", Syntax.SIGNED),
  SECURE_PORT_ENABLED("securePort.enabled", Syntax.BOOLEAN),
  COUNTRY_ID("countryId", Syntax.INT),
  DATA_CENTER("dataCenterInfo.name", Syntax.DATA_CENTER),
  RENEWAL_SECONDS("leaseInfo.renewalIntervalInSecs", Syntax.INT),
  LEASE_SECONDS("leaseInfo.durationInSecs", Syntax.INT),
  DIRTY_MILLIS("lastDirtyTimestamp", Syntax.LONG),
  APP_GROUP("appGroupName"),
  ASG_NAME("asgName"),
  HOME_PAGE_URL("homePageUrl"),
  STATUS_PAGE_URL("statusPageUrl"),
  HEALTH_CHECK_URL("healthCheckUrl"),
  SECURE_HEALTH_CHECK_URL("secureHealthCheckUrl"),
  VIP("vipAddress"),
  SECURE_VIP("secureVipAddress");

  /** The syntax that clients require. One malformed value makes them reject the whole registry. */
  enum Syntax {
    TEXT("(?s).+", "text"),
    INT("\\d{1,9}", "an integer from 0 to 999999999"),
    SIGNED("-?\\d{1,9}", "an integer"),
    LONG("\\d{1,18}", "a non-negative integer"),
    BOOLEAN("(?i)true|false", "true or false"),
    DATA_CENTER("MyOwn|Amazon|Netflix", "MyOwn, Amazon or Netflix");

    private final Pattern pattern;
    final String description;

    Syntax(String regex, String description) {
      this.pattern = Pattern.compile(regex);
      this.description = description;
    }

    boolean accepts(String value) {
      return pattern.matcher(value).matches();
    }
  }

  public final String path;
  final String metadataKey;
  final Syntax syntax;

  EurekaField(String path) {
    this(path, Syntax.TEXT);
  }

  EurekaField(String path, Syntax syntax) {
    this.path = path;
    this.metadataKey = "eureka." + path;
    this.syntax = syntax;
  }
}
