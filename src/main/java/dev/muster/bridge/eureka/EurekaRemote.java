package dev.muster.bridge.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.RemoteInstance;
import dev.muster.bridge.engine.RemoteRegistry;
import dev.muster.bridge.remote.CopyWrites;
import dev.muster.bridge.remote.ListingBuilder;
import dev.muster.compat.eureka.EurekaField;
import dev.muster.compat.eureka.EurekaStatus;
import dev.muster.compat.eureka.InstanceInfo;
import dev.muster.compat.eureka.InstanceJson;
import dev.muster.compat.eureka.InstanceMapping;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.outbound.EurekaApi;
import dev.muster.outbound.RemoteResponse;
import dev.muster.outbound.RemoteServer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and writes instances through Eureka's REST API.
 *
 * <p>An instance that registers under a copy's id must replace the copy entirely. However, Eureka
 * keeps the existing registration if its {@code lastDirtyTimestamp} is later, and it carries over
 * an override and the status {@code OUT_OF_SERVICE}. A copy therefore has the earliest possible
 * timestamp and no override, and is only ever {@code UP} or {@code DOWN}.
 */
public final class EurekaRemote implements RemoteRegistry {
  private static final long COPY_DIRTY_MILLIS = 1;

  /**
   * How often a copy is renewed. Eureka's self-preservation expects this interval from every
   * instance, whatever the instance's own lease says.
   */
  private static final int RENEWAL_SECONDS = 30;

  /** Eureka refreshes its response cache every 30 seconds by default. The rest is a margin. */
  private static final long STALE_MILLIS = 35_000;

  private static final Pattern MARKED_PORT = Pattern.compile(":([0-9]{1,5})$");

  private final EurekaApi<RemoteResponse> eureka;
  private final int leaseSeconds;
  private final RemoteApps apps;

  public EurekaRemote(RemoteServer server, BridgeSettings settings) {
    this.eureka = new EurekaApi<>(server);
    this.apps = new RemoteApps(server, EurekaRemote::convert, System::nanoTime);
    this.leaseSeconds = Math.max(3 * RENEWAL_SECONDS, settings.exportRetainSeconds());
  }

  @Override
  public Listing list() {
    return apps.list();
  }

  private static Listing convert(JsonNode json) {
    var listing = new ListingBuilder();
    String app = json.path("app").asText();
    listing.add(
        InstanceMapping.service(app),
        json.path("instanceId").asText(),
        () ->
            convert(
                app,
                InstanceInfo.parse(
                    app, JsonNodeFactory.instance.objectNode().set("instance", json))));
    return listing.build();
  }

  private static RemoteInstance convert(String app, InstanceInfo info) {
    String service = InstanceMapping.service(app);
    String eurekaId = info.text(EurekaField.INSTANCE_ID);
    String id = InstanceMapping.id(eurekaId);
    Instance instance = InstanceMapping.toMuster(service, id, info, null);
    // Eureka stores only the ports named http and https, and the original's main port may be
    // neither. A copy's mark is valid only with that port, so the port is read from the mark.
    Matcher marked = MARKED_PORT.matcher(info.metadata().getOrDefault(OriginMark.KEY, ""));
    if (info.dirtyMillis() == COPY_DIRTY_MILLIS && marked.find()) {
      instance =
          Instance.of(instance.address(), Integer.parseInt(marked.group(1)))
              .withMetadata(instance.metadata());
    }
    boolean up = info.status(EurekaField.STATUS) == EurekaStatus.UP;
    return new RemoteInstance(
        service, id, instance, up ? Health.PASSING : Health.CRITICAL, eurekaId);
  }

  @Override
  public void put(RemoteInstance copy) {
    InstanceInfo shown = InstanceMapping.toEureka(copy.service(), copy.id(), copy.instance(), null);
    EurekaStatus status = copy.health() == Health.CRITICAL ? EurekaStatus.DOWN : EurekaStatus.UP;
    Map<EurekaField, String> fields = new EnumMap<>(shown.fields());
    fields.put(EurekaField.STATUS, status.name());
    fields.put(EurekaField.OVERRIDE, EurekaStatus.UNKNOWN.name());
    fields.put(EurekaField.DIRTY_MILLIS, Long.toString(COPY_DIRTY_MILLIS));
    fields.put(EurekaField.RENEWAL_SECONDS, Integer.toString(RENEWAL_SECONDS));
    fields.put(EurekaField.LEASE_SECONDS, Integer.toString(leaseSeconds));
    String app = app(copy);
    JsonNode json =
        InstanceJson.encode(
            app, new InstanceInfo(fields, shown.metadata(), shown.dataCenter()), 0, 0);
    CopyWrites.requireRecognizable(convert(json), copy);

    RemoteResponse current = eureka.instance(app, shown.text(EurekaField.INSTANCE_ID));
    if (current.isMissing() || isCopy(current, copy)) {
      CopyWrites.requireAccepted(eureka.register(app, json));
    }
  }

  @Override
  public void remove(RemoteInstance copy) {
    RemoteResponse current = eureka.instance(app(copy), copy.handle());
    if (!current.isMissing() && isCopy(current, copy)) {
      requireAcceptedOrGone(eureka.cancel(app(copy), copy.handle()));
    }
  }

  @Override
  public void renew(RemoteInstance copy) {
    requireAcceptedOrGone(eureka.renew(app(copy), copy.handle(), COPY_DIRTY_MILLIS));
  }

  /** Returns whether Eureka no longer has the instance, or now has a copy under its id. */
  @Override
  public boolean isGone(RemoteInstance listed) {
    RemoteResponse current = eureka.instance(app(listed), listed.handle());
    return current.isMissing()
        || (current.status() == 200
            && convert(current.json("/instance")).instances().stream()
                .anyMatch(now -> OriginMark.of(now.instance()) != null));
  }

  private static void requireAcceptedOrGone(RemoteResponse response) {
    if (!response.isMissing()) {
      CopyWrites.requireAccepted(response);
    }
  }

  /** Returns whether the response for a single instance shows this bridge's copy. */
  private static boolean isCopy(RemoteResponse current, RemoteInstance copy) {
    return CopyWrites.contains(
        convert(CopyWrites.requireAccepted(current).json("/instance")), copy);
  }

  private static String app(RemoteInstance instance) {
    return InstanceMapping.app(instance.service());
  }

  @Override
  public long renewMillis() {
    return RENEWAL_SECONDS * 1_000L;
  }

  @Override
  public long staleMillis() {
    return STALE_MILLIS;
  }

  @Override
  public String serviceName(String service) {
    return InstanceMapping.service(InstanceMapping.app(service));
  }

  @Override
  public List<String> copyIds(String id, Instance instance) {
    return RemoteRegistry.super.copyIds(id, instance).stream().map(InstanceMapping::id).toList();
  }
}
