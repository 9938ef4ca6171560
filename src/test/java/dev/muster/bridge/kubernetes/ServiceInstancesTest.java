package dev.muster.bridge.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.bridge.engine.RemoteRegistry.Listing;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.store.memory.Heap;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ServiceInstancesTest {
  private static final ServicePort GRPC = new ServicePort("grpc", 9000, "tcp");
  private static final ServicePort METRICS = new ServicePort("metrics", 9090, "tcp");
  private static final ServicePort HTTP = new ServicePort("http", 8080, "tcp");

  private static Service service(ServicePort... ports) {
    return new Service("cart", List.of(ports), Labels.NONE, "", false, false);
  }

  private static EndpointSlice slice(String address, ServicePort... ports) {
    var endpoint = new EndpointSlice.Endpoint(address, "", address, "", true);
    return new EndpointSlice("cart", List.of(ports), List.of(endpoint));
  }

  /** Returns the endpoint of each instance, and then the id of each problem. */
  private static List<String> join(Service service, EndpointSlice... slices) {
    Listing listing =
        Heap.FETCHES.call(
            () -> ServiceInstances.join(List.of(service), List.of(slices), List.of(), true));
    return Stream.concat(
            listing.instances().stream().map(each -> OriginMark.endpoint(each.instance())),
            listing.problems().stream().map(problem -> "problem: " + problem.id()))
        .toList();
  }

  @Test
  void theDefaultPortIsHttpOrElseTheServicesFirst() {
    assertEquals(List.of("a:9000"), join(service(GRPC, METRICS), slice("a", METRICS, GRPC)));
    assertEquals(List.of("a:8080"), join(service(GRPC, HTTP), slice("a", GRPC, HTTP)));
  }

  @Test
  void anEndpointWithoutTheDefaultPortIsReported() {
    assertEquals(
        List.of("a:9000", "problem: b"),
        join(service(GRPC, METRICS), slice("a", METRICS, GRPC), slice("b", METRICS)));
  }

  @Test
  void aPortThatNoSliceHasYetRemovesNoInstance() {
    assertEquals(
        List.of("a:9000", "problem: port http"), join(service(HTTP, GRPC), slice("a", GRPC)));
  }

  @Test
  void twoProcessesAtOneAddressAreTwoInstances() {
    var other = new ServicePort("grpc", 9001, "tcp");
    assertEquals(
        List.of("a:9000", "a:9001"), join(service(GRPC), slice("a", GRPC), slice("a", other)));
  }

  @Test
  void slicesThatTheSelectorMayMissAreReported() {
    assertEquals(List.of("problem: endpoints"), join(service(GRPC)));
  }
}
