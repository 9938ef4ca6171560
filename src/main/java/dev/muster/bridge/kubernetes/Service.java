package dev.muster.bridge.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * The fields of a Service that its EndpointSlices lack.
 *
 * @param ports in the order of the manifest. The controller orders those of a slice by a hash.
 * @param externalName the host name that the Service stands for, or empty if it has endpoints
 * @param hasSelector false if its slices are not maintained by Kubernetes
 * @param publishesUnready whether its pods are to be found before they are ready
 */
record Service(
    String name,
    List<ServicePort> ports,
    Labels labels,
    String externalName,
    boolean hasSelector,
    boolean publishesUnready) {

  static Service read(JsonNode service) {
    JsonNode spec = service.path("spec");
    boolean isExternal = spec.path("type").asText().equals("ExternalName");
    return new Service(
        service.at("/metadata/name").asText(),
        ServicePort.read(spec.path("ports")),
        Labels.read(service),
        isExternal ? spec.path("externalName").asText().replaceFirst("\\.$", "") : "",
        !spec.path("selector").isEmpty(),
        spec.path("publishNotReadyAddresses").asBoolean());
  }

  /** Stands for a Service that has slices but has not been read. */
  static Service unknown(String name) {
    return new Service(name, List.of(), Labels.NONE, "", true, false);
  }

  long heapBytes() {
    return 768L + labels.heapBytes() + (long) ServicePort.HEAP_BYTES * ports.size();
  }
}
