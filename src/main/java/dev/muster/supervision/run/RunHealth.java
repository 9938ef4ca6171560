package dev.muster.supervision.run;

import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.rollout.MetricCheck;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a run's instances and its consent say about its health. Either can show that it is unready.
 *
 * @param instances several only if processes on one host share a client's name
 * @param unreadyMillis when it turned critical or unready, or null if it is neither
 * @param isAmbiguous whether the instances may be those of other processes, as behind a proxy
 */
public record RunHealth(
    List<RegisteredInstance> instances, @Nullable Long unreadyMillis, boolean isAmbiguous) {

  /** The output of a service's failing health check. It may contain a secret. */
  public record CheckOutput(String service, String text) {}

  static RunHealth of(
      List<RegisteredInstance> instances, @Nullable Long unreadyByConsent, boolean isAmbiguous) {
    // Of several instances, one that has been critical for long must not hide a new failure.
    Optional<Long> critical =
        instances.stream()
            .map(RegisteredInstance::criticalSinceMillis)
            .filter(Objects::nonNull)
            .max(Long::compare);
    Long earliest =
        Stream.concat(critical.stream(), Stream.ofNullable(unreadyByConsent))
            .min(Long::compare)
            .orElse(null);
    return new RunHealth(instances, earliest, isAmbiguous);
  }

  public int instanceCount() {
    return instances.size();
  }

  public boolean hasCriticalInstance() {
    return instances.stream().anyMatch(each -> each.criticalSinceMillis() != null);
  }

  /** Returns a text for each instance that differs once the instance is registered anew. */
  public Stream<String> registrations() {
    return instances.stream()
        .map(each -> each.service() + " " + each.id() + " " + each.createdRevision());
  }

  /** Returns how often a new process has taken over one of its instances. */
  int takeovers() {
    return instances.stream().mapToInt(RegisteredInstance::restarts).sum();
  }

  /** Returns each port of each instance. */
  public Stream<MetricCheck.Target> endpoints() {
    return instances.stream()
        .flatMap(each ->
            each.ports().stream()
                .map(port -> new MetricCheck.Target(each.id(), each.address(), port)));
  }

  public @Nullable CheckOutput checkOutput() {
    for (RegisteredInstance instance : instances) {
      if (instance.output() != null) {
        return new CheckOutput(instance.service(), instance.output());
      }
    }
    return null;
  }
}
