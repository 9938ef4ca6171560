package dev.muster.spring.discovery;

import java.util.List;
import java.util.function.Supplier;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Shares the watches of {@link MusterDiscoveryClient}, and never blocks the calling thread. */
record MusterReactiveDiscoveryClient(MusterDiscoveryClient blocking)
    implements ReactiveDiscoveryClient {
  @Override
  public String description() {
    return blocking.description();
  }

  @Override
  public Flux<ServiceInstance> getInstances(String service) {
    return Flux.defer(() ->
        blocking
            .watched(service)
            .map(Flux::fromIterable)
            .orElseGet(() -> offload(() -> blocking.getInstances(service))));
  }

  @Override
  public Flux<String> getServices() {
    return offload(blocking::getServices);
  }

  @Override
  public Mono<Void> reactiveProbe() {
    return Mono.fromRunnable(blocking::probe);
  }

  private static <T> Flux<T> offload(Supplier<List<T>> call) {
    return Mono.fromSupplier(call)
        .subscribeOn(Schedulers.boundedElastic())
        .flatMapIterable(list -> list);
  }
}
