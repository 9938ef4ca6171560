package dev.muster.quarkus.stork;

import dev.muster.client.Instance;
import dev.muster.quarkus.Registrations;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import io.smallrye.stork.api.Metadata;
import io.smallrye.stork.api.Metadata.DefaultMetadataKey;
import io.smallrye.stork.api.ServiceRegistrar;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the application's instances registered until they are deregistered or the JVM exits. The
 * application can start while Muster is down, because registration is retried in the background.
 * Blocking calls run on Mutiny's worker pool. Thread-safe.
 */
final class MusterRegistrar implements ServiceRegistrar<DefaultMetadataKey> {
  private final Registrations registrations;
  private final Attributes attributes;

  /** Creates a registrar that keys the registrations by Stork service name. */
  MusterRegistrar(Registrations registrations, Attributes attributes) {
    this.registrations = registrations;
    this.attributes = attributes;
  }

  @Override
  public Uni<Void> registerServiceInstance(
      String serviceName, Metadata<DefaultMetadataKey> metadata, String ipAddress, int port) {
    checkAddressNotNull(ipAddress);
    Map<String, String> entries = new HashMap<>();
    metadata
        .getMetadata()
        .forEach((key, value) -> entries.put(key.getName(), String.valueOf(value)));
    return register(serviceName, ipAddress, port, List.of(), entries);
  }

  @Override
  public Uni<Void> registerServiceInstance(RegistrarOptions options) {
    checkRegistrarOptionsNotNull(options);
    checkAddressNotNull(options.ipAddress());
    return register(
        options.serviceName(),
        options.ipAddress(),
        options.defaultPort(),
        orElse(options.tags(), List.of()),
        orElse(options.metadata(), Map.of()));
  }

  private static <T> T orElse(@Nullable T value, T defaultValue) {
    return value == null ? defaultValue : value;
  }

  private Uni<Void> register(
      String storkName, String address, int port, List<String> tags, Map<String, String> metadata) {
    Instance instance = attributes.instance(address, port);
    instance =
        instance.withTags(
            Stream.concat(tags.stream(), instance.tags().stream())
                .distinct()
                .toArray(String[]::new));
    for (Map.Entry<String, String> entry : metadata.entrySet()) {
      instance = instance.withMetadata(entry.getKey(), entry.getValue());
    }
    Instance complete = instance;
    String service = attributes.get(Attributes.SERVICE).orElse(storkName);
    return onWorker(() -> registrations.replace(storkName, service, complete));
  }

  @Override
  public Uni<Void> deregisterServiceInstance(String serviceName) {
    return onWorker(() -> registrations.close(serviceName));
  }

  private static Uni<Void> onWorker(Runnable action) {
    return Uni.createFrom()
        .<Void>item(() -> {
          action.run();
          return null;
        })
        .runSubscriptionOn(Infrastructure.getDefaultWorkerPool());
  }
}
