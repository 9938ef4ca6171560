package dev.muster.bridge.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.discovery.instance.InstanceAddresses;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The fields of a pod that tell which registrations are its own, and how to route to them.
 *
 * @param created the creation time in RFC 3339, which sorts as text
 * @param addresses its IP addresses, and {@code hostname.subdomain.svc} if it has a DNS name. A pod
 *     in the host's network shares the node's address, so it has {@code address:port} for each
 *     declared port instead, once it has started. A pod whose containers have ended has none.
 */
record Pod(
    String name,
    String uid,
    String created,
    boolean isTerminating,
    boolean isReady,
    List<String> addresses,
    Labels labels) {
  static final String DNS_SUFFIX = ".svc";

  /** Of two pods with one address, the greater one has it now. */
  static final Comparator<Pod> BY_CLAIM =
      Comparator.comparing((Pod pod) -> !pod.isTerminating).thenComparing(Pod::created);

  static Pod read(JsonNode pod) {
    JsonNode metadata = pod.path("metadata");
    String name = metadata.path("name").asText();
    boolean hasEnded = List.of("Succeeded", "Failed").contains(pod.at("/status/phase").asText());
    return new Pod(
        name,
        metadata.path("uid").asText(),
        metadata.path("creationTimestamp").asText(),
        metadata.hasNonNull("deletionTimestamp"),
        pod.at("/status/conditions").valueStream().anyMatch(Pod::isReady),
        hasEnded ? List.of() : addresses(name, pod),
        Labels.read(pod));
  }

  private static boolean isReady(JsonNode condition) {
    return condition.path("type").asText().equals("Ready")
        && condition.path("status").asText().equals("True");
  }

  private static List<String> addresses(String name, JsonNode pod) {
    JsonNode spec = pod.path("spec");
    List<String> ips =
        pod.at("/status/podIPs").findValuesAsText("ip").stream()
            .map(InstanceAddresses::canonical)
            .toList();
    boolean sharesAddress = spec.path("hostNetwork").asBoolean();
    if (ips.isEmpty() || (sharesAddress && pod.at("/status/phase").asText().equals("Pending"))) {
      return List.of();
    }
    if (sharesAddress) {
      List<String> ports = spec.path("containers").findValuesAsText("containerPort");
      return ips.stream().flatMap(ip -> ports.stream().map(port -> ip + ":" + port)).toList();
    }
    List<String> addresses = new ArrayList<>(ips);
    if (spec.hasNonNull("subdomain")) {
      addresses.add(
          spec.path("hostname").asText(name) + "." + spec.path("subdomain").asText() + DNS_SUFFIX);
    }
    return List.copyOf(addresses);
  }

  boolean hasShortName(String host) {
    return name.equals(host) || addresses.contains(host + DNS_SUFFIX);
  }

  long heapBytes() {
    return 512 + 128L * addresses.size() + labels.heapBytes();
  }
}
