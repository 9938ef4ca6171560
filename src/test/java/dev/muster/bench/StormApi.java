package dev.muster.bench;

import java.util.BitSet;
import java.util.List;
import java.util.Locale;

/** The requests with which a {@link Storm} changes a service, and probes an unrelated one. */
enum StormApi {
  REST {
    @Override
    Call register(String service, int serial) {
      return new Call(
          "PUT",
          path(service, serial),
          """
          {"address":"%s","port":8080,"ttlSeconds":3600,"metadata":%s}\
          """
              .formatted(address(serial), metadata(serial)));
    }

    @Override
    Call deregister(String service, int serial) {
      return new Call("DELETE", path(service, serial), "");
    }

    @Override
    Call read() {
      return new Call("GET", NAMESPACE + "/services/other/instances", "");
    }

    @Override
    Call heartbeat() {
      return new Call("PUT", path("other", OTHER) + "/lease", "");
    }

    private String path(String service, int serial) {
      return NAMESPACE + "/services/" + service + "/instances/" + id(serial);
    }
  },

  /** Changes the catalog directly, because an agent would only queue the write. */
  CONSUL {
    @Override
    Call register(String service, int serial) {
      return new Call(
          "PUT",
          "/v1/catalog/register",
          """
          {"Node":"%s","Address":"%s","Service":{"ID":"%1$s","Service":"%s","Port":8080,"Meta":%s}}\
          """
              .formatted(id(serial), address(serial), service, metadata(serial)));
    }

    @Override
    Call deregister(String service, int serial) {
      return new Call("PUT", "/v1/catalog/deregister", "{\"Node\":\"" + id(serial) + "\"}");
    }

    @Override
    List<Call> prepare() {
      String body =
          """
          {"Name":"beating","Port":8080,"Check":{"TTL":"1h","Status":"passing"}}\
          """;
      return List.of(new Call("PUT", "/v1/agent/service/register", body));
    }

    @Override
    Call read() {
      return new Call("GET", "/v1/health/service/beating", "");
    }

    @Override
    Call heartbeat() {
      return new Call("PUT", "/v1/agent/check/pass/service:beating", "");
    }
  },

  EUREKA {
    @Override
    Call register(String service, int serial) {
      String app = service.toUpperCase(Locale.ROOT);
      return new Call(
          "POST",
          "/eureka/apps/" + app,
          """
          {"instance":{"app":"%s","instanceId":"%s","hostName":"%s","ipAddr":"%3$s","status":"UP",
          "port":{"$":8080,"@enabled":"true"},"metadata":%s,"leaseInfo":{"durationInSecs":3600},
          "dataCenterInfo":{"@class":"com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo","name":"MyOwn"}}}\
          """
              .formatted(app, id(serial), address(serial), metadata(serial)));
    }

    @Override
    Call deregister(String service, int serial) {
      return new Call(
          "DELETE", "/eureka/apps/" + service.toUpperCase(Locale.ROOT) + "/" + id(serial), "");
    }

    @Override
    List<Call> prepare() {
      return List.of(register("beating-app", OTHER));
    }

    @Override
    Call read() {
      return new Call("GET", "/eureka/apps/BEATING-APP", "");
    }

    @Override
    Call heartbeat() {
      return new Call("PUT", "/eureka/apps/BEATING-APP/" + id(OTHER), "");
    }
  };

  static final String NAMESPACE = "/api/v1/namespaces/default";
  private static final String ID_PREFIX = "pod-";
  private static final int ID_DIGITS = 5;
  static final int ID_CHARS = ID_PREFIX.length() + ID_DIGITS;

  /** The serial number of the unrelated instance. */
  private static final int OTHER = 65_000;

  record Call(String method, String path, String body) {}

  abstract Call register(String service, int serial);

  abstract Call deregister(String service, int serial);

  /** Returns the requests that create the unrelated instance. */
  List<Call> prepare() {
    return List.of(register("other", OTHER));
  }

  abstract Call read();

  abstract Call heartbeat();

  static String id(int serial) {
    return String.format(Locale.ROOT, "%s%05d", ID_PREFIX, serial);
  }

  /** Returns the serial numbers of the instances that a response of any format names. */
  static BitSet serials(String response) {
    BitSet serials = new BitSet();
    for (int at = response.indexOf(ID_PREFIX); at >= 0; at = response.indexOf(ID_PREFIX, at + 1)) {
      serials.set(Integer.parseInt(response, at + ID_PREFIX.length(), at + ID_CHARS, 10));
    }
    serials.clear(OTHER);
    return serials;
  }

  static String address(int serial) {
    return "10.0." + (serial >> 8) + "." + (serial & 0xFF);
  }

  private static String metadata(int serial) {
    return """
    {"team":"shop","tier":"backend","rack":"r%d","pod":"%s","commit":"%08x","contextPath":"/cart"}\
    """
        .formatted(serial % 20, id(serial), serial * 0x9E3779B9);
  }
}
