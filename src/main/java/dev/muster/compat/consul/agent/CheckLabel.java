package dev.muster.compat.consul.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The Consul id, name and notes of one component of an instance's status: its lease or an active
 * check.
 *
 * @param component the status component, or empty for a catalog check, which is stored but never
 *     run
 * @param status the status of a catalog check, otherwise empty
 * @param output the output of a catalog check, otherwise empty
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record CheckLabel(
    String id, String name, String notes, String component, String status, String output) {
  public static String defaultId(String serviceId, int index, int count) {
    return "service:" + serviceId + (count == 1 ? "" : ":" + (index + 1));
  }

  public static String defaultName(String service) {
    return "Service '" + service + "' check";
  }

  /** Labels an instance's lease and active checks as Consul labels anonymous checks. */
  public static List<CheckLabel> defaults(
      String service, String serviceId, boolean leased, Collection<String> checkIds) {
    List<String> components =
        new ArrayList<>(leased ? List.of(InstanceStatus.HEARTBEAT) : List.of());
    checkIds.stream().sorted().forEach(check -> components.add(InstanceStatus.CHECK + check));
    return IntStream.range(0, components.size())
        .mapToObj(i ->
            new CheckLabel(
                defaultId(serviceId, i, components.size()),
                defaultName(service),
                "",
                components.get(i),
                "",
                ""))
        .toList();
  }

  /** Returns the stored labels, or the defaults if there are none. */
  public static List<CheckLabel> read(Extras extras, List<CheckLabel> defaults) {
    JsonNode stored = extras.json(Extras.Key.CHECKS);
    return stored.isEmpty() ? defaults : stored.valueStream().map(CheckLabel::read).toList();
  }

  private static CheckLabel read(JsonNode json) {
    return new CheckLabel(
        json.path("Id").asText(),
        json.path("Name").asText(),
        json.path("Notes").asText(),
        json.path("Component").asText(),
        json.path("Status").asText(),
        json.path("Output").asText());
  }

  public boolean hasTtl() {
    return component.equals(InstanceStatus.HEARTBEAT);
  }

  public Health catalogHealth() {
    return Objects.requireNonNullElse(Health.find(status), Health.PASSING);
  }
}
