package dev.muster.bridge.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** The ports of an EndpointSlice, and its endpoints that are not terminating. */
record EndpointSlice(String service, List<ServicePort> ports, List<Endpoint> endpoints) {
  /** Kubernetes copies this label, and all of the Service's own, to the Service's slices. */
  static final String SERVICE_LABEL = "kubernetes.io/service-name";

  /**
   * One address behind a Service.
   *
   * @param id the name of its pod, or else its address
   * @param podUid empty if it is not a pod
   */
  record Endpoint(String id, String podUid, String address, String zone, boolean isReady) {}

  static EndpointSlice read(JsonNode slice) {
    return new EndpointSlice(
        slice.at("/metadata/labels").path(SERVICE_LABEL).asText(),
        ServicePort.read(slice.path("ports")),
        slice
            .path("endpoints")
            .valueStream()
            .filter(endpoint -> !endpoint.at("/conditions/terminating").asBoolean())
            .map(EndpointSlice::endpoint)
            .toList());
  }

  private static Endpoint endpoint(JsonNode endpoint) {
    String address = endpoint.at("/addresses/0").asText();
    JsonNode target = endpoint.path("targetRef");
    return new Endpoint(
        target.path("name").asText(address),
        target.path("kind").asText("Pod").equals("Pod") ? target.path("uid").asText() : "",
        address,
        endpoint.path("zone").asText(""),
        endpoint.at("/conditions/ready").asBoolean(true)); // The API says that missing means ready.
  }

  /** Describes an ExternalName Service as its only slice. */
  static EndpointSlice ofExternal(Service service) {
    String host = service.externalName();
    return new EndpointSlice(
        service.name(), service.ports(), List.of(new Endpoint(host, "", host, "", true)));
  }

  long heapBytes() {
    return 256L + (long) ServicePort.HEAP_BYTES * ports.size() + 384L * endpoints.size();
  }
}
