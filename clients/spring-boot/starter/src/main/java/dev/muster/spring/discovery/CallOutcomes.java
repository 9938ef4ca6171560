package dev.muster.spring.discovery;

import dev.muster.client.InstanceSelector;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.http.client.ClientHttpResponse;

/** Passes the outcome of each load-balanced call to its service's selector. Thread-safe. */
final class CallOutcomes implements LoadBalancerLifecycle<Object, Object, ServiceInstance> {
  static final String BEAN = "musterCallOutcomes";

  private static final int PROBE_TIMEOUT_MILLIS = 250;

  private final Map<String, InstanceSelector<ServiceInstance>> selectors =
      new ConcurrentHashMap<>();

  /** The instance behind each failed connection, which Spring's exceptions do not name. */
  private final Map<Throwable, ServiceInstance> unconnected =
      Collections.synchronizedMap(new WeakHashMap<>());

  List<ServiceInstance> usable(List<ServiceInstance> listed) {
    return listed.isEmpty() ? listed : selector(listed.get(0)).usable(listed);
  }

  private InstanceSelector<ServiceInstance> selector(ServiceInstance of) {
    return selectors.computeIfAbsent(
        String.valueOf(of.getServiceId()),
        service ->
            new InstanceSelector<>(
                instance -> instance.getHost() + ":" + instance.getPort(),
                instance ->
                    instance.getMetadata() != null
                        && instance.getMetadata().containsKey(MusterDiscoveryClient.KEPT)));
  }

  @Override
  public void onStart(Request<Object> request) {}

  @Override
  public void onStartRequest(Request<Object> request, Response<ServiceInstance> chosen) {
    if (chosen != null && chosen.hasServer()) {
      selector(chosen.getServer()).started(chosen.getServer());
    }
  }

  @Override
  public void onComplete(CompletionContext<Object, ServiceInstance, Object> call) {
    Response<ServiceInstance> chosen = call.getLoadBalancerResponse();
    if (chosen == null || !chosen.hasServer()) {
      return;
    }
    Throwable failure = call.getThrowable();
    // Spring reports a success with the raw response if it could not read the status.
    if (call.getClientResponse() instanceof ClientHttpResponse response) {
      try {
        response.getStatusCode();
      } catch (IOException e) {
        failure = e;
      }
    }
    selector(chosen.getServer()).ended(chosen.getServer(), failure);
    if (failure != null && InstanceSelector.isConnectFailure(failure)) {
      unconnected.put(failure, chosen.getServer());
    }
  }

  /**
   * Returns the instance of a call that failed to connect, or null if that instance is up. It may
   * have executed the request before it went down.
   *
   * <p>A working instance causes the same exception with a redirect to a dead address, and must not
   * be avoided for it. This method therefore tries to connect too, which blocks.
   */
  @Nullable ServiceInstance deadInstanceOf(Throwable failure) {
    ServiceInstance instance = unconnected.remove(failure);
    if (instance == null) {
      return null;
    }
    try (Socket probe = new Socket()) {
      probe.connect(
          new InetSocketAddress(instance.getHost(), instance.getPort()), PROBE_TIMEOUT_MILLIS);
    } catch (IOException confirmed) {
      return instance;
    }
    selector(instance).ended(instance, null);
    return null;
  }
}
