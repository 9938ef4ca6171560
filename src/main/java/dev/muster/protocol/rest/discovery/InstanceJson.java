package dev.muster.protocol.rest.discovery;

import dev.muster.discovery.catalog.Selection;
import dev.muster.discovery.catalog.TrafficStatus;
import dev.muster.discovery.health.FlapDamping;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.format.json.Json;
import dev.muster.service.Cursor;
import dev.muster.service.Seconds;
import dev.muster.service.discovery.CatalogService.RegisteredInstance;
import dev.muster.service.discovery.InstanceView;
import dev.muster.service.discovery.ServiceView;
import dev.muster.store.core.Bytes;
import dev.muster.store.session.SessionId;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes instances as {@link InstanceSchemas} describes them. A registration is stored as JSON and
 * copied as it is. Names and ids never need escaping.
 */
final class InstanceJson {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream(512);

  private InstanceJson() {}

  static byte[] detail(RegisteredInstance instance, long nowMillis) {
    var json = new InstanceJson();
    json.writeServerFields(instance.view());
    InstanceStatus status = instance.view().status();
    if (FlapDamping.isFlapping(status.history(), nowMillis)) {
      json.field("flapping", true);
    }
    json.field("components", status.components());
    json.field("history", status.history());
    json.writeRegistration(instance.json());
    return json.out.toByteArray();
  }

  static byte[] event(InstanceView instance) {
    var json = new InstanceJson();
    json.writeServerFields(instance);
    json.writeRegistration(instance.json());
    return json.out.toByteArray();
  }

  static byte[] page(ServiceView service, Selection selection, Cursor cursor) {
    var json = new InstanceJson();
    json.raw("{\"service\":\"" + service.name() + "\"");
    json.field("protected", service.protection());
    json.raw(",\"instances\":[");
    List<InstanceView> found =
        service.select(selection, cursor.after()).limit(cursor.limit() + 1L).toList();
    for (int i = 0; i < Math.min(found.size(), cursor.limit()); i++) {
      if (i > 0) {
        json.out.write(',');
      }
      json.writeServerFields(found.get(i));
      json.writeRegistration(found.get(i).json());
    }
    json.raw("]");
    json.field("next", cursor.next(found, cursor.limit(), InstanceView::position));
    json.raw("}");
    return json.out.toByteArray();
  }

  static byte[] compact(ServiceView service, Selection selection) {
    var endpoints =
        service.select(selection).map(each -> endpoint(each, selection.port())).toList();
    return Json.encode(new InstanceSchemas.CompactInstances(service.name(), endpoints));
  }

  private static List<@Nullable Object> endpoint(InstanceView view, @Nullable String portName) {
    Instance instance = view.instance();
    Integer named = portName == null ? null : instance.port(portName);
    int port = named == null ? instance.port() : named;
    return Arrays.asList(view.id(), instance.address(), port, instance.weight(), instance.zone());
  }

  /** Opens an object and writes the fields that the server maintains. */
  private void writeServerFields(InstanceView instance) {
    raw("{\"id\":\"" + instance.id() + "\",\"revision\":" + instance.stat().modifiedRevision());
    raw(",\"createdRevision\":" + instance.stat().createdRevision());
    Long session = instance.session();
    if (session != null) {
      raw(",\"session\":\"" + SessionId.format(session) + "\"");
    }
    Long ttlMillis = instance.ttlMillis();
    if (ttlMillis != null) {
      raw(",\"ttlSeconds\":" + Seconds.ofMillis(ttlMillis));
    }
    raw(",\"health\":\"" + instance.health().text() + "\"");
    field("reason", instance.reason());
    field("unchecked", instance.checkObstacle());
    TrafficStatus.Reason whyOut = instance.traffic().reason();
    raw(",\"traffic\":{\"result\":\"" + instance.traffic().result().text());
    raw(whyOut == null ? "\"}" : "\",\"reason\":\"" + whyOut.text() + "\"}");
    InstanceStatus.ProtectionScope protection = instance.protectedBy();
    if (protection != null) {
      raw(",\"kept\":true,\"keptBy\":\"" + protection.text() + "\"");
    }
    if (instance.isDrained()) {
      InstanceStatus status = instance.status();
      if (status.drainingSinceMillis() != null) {
        raw(",\"draining\":true,\"drainingSinceMillis\":" + status.drainingSinceMillis());
      }
      field("maintenance", status.maintenance());
    }
    field("remote", instance.isRemote() ? true : null);
    field("unreachable", instance.isUnreachable() ? true : null);
    field("registeredBy", instance.registrant());
  }

  /** Continues the open object with the fields of a registration, and closes it. */
  private void writeRegistration(Bytes object) {
    out.write(',');
    out.write(object.array(), 1, object.length() - 1);
  }

  private void field(String name, @Nullable Object value) {
    if (value != null) {
      raw(",\"" + name + "\":");
      out.writeBytes(Json.encode(value));
    }
  }

  private void raw(String ascii) {
    out.writeBytes(ascii.getBytes(StandardCharsets.US_ASCII));
  }
}
