package dev.muster.spring.discovery;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.http.HttpRequest;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.server.ServerWebExchange;

/**
 * One attempt at a load-balanced call, with any of Spring's clients. Each factory method takes the
 * arguments of the method that chooses an instance and calls it.
 *
 * @param arguments those to proceed with, which collect the evidence
 * @param reset undoes what a failed attempt has changed in the arguments
 */
record BalancedCall(
    String httpMethod, List<Object> arguments, SendEvidence evidence, Runnable reset) {
  /** The methods that HTTP clients repeat by themselves, because they change nothing. */
  private static final Set<String> READS = Set.of("GET", "HEAD");

  static BalancedCall ofRestClient(List<Object> arguments) {
    HttpRequest request = (HttpRequest) arguments.get(0);
    return new BalancedCall(
        request.getMethod().name(), arguments, SendEvidence.of(request), () -> {});
  }

  static BalancedCall ofFeign(List<Object> arguments) {
    feign.Request request = (feign.Request) arguments.get(0);
    return new BalancedCall(
        request.httpMethod().name(), arguments, SendEvidence::isFromFirstUrlConnect, () -> {});
  }

  static BalancedCall ofWebClient(List<Object> arguments) {
    ClientRequest request = (ClientRequest) arguments.get(0);
    ObservedExchange next = new ObservedExchange((ExchangeFunction) arguments.get(1));
    return new BalancedCall(request.method().name(), List.of(request, next), next, () -> {});
  }

  static BalancedCall ofGateway(List<Object> arguments) {
    ServerWebExchange exchange = (ServerWebExchange) arguments.get(0);
    ObservedGatewayRequest request = new ObservedGatewayRequest(exchange.getRequest());
    // A gateway notes in the attributes that it has routed the request, and where to.
    Map<String, Object> attributes = exchange.getAttributes();
    Map<String, Object> before = new HashMap<>(attributes);
    return new BalancedCall(
        request.getMethod().name(),
        List.of(exchange.mutate().request(request).build(), arguments.get(1)),
        request,
        () -> {
          attributes.keySet().retainAll(before.keySet());
          attributes.putAll(before);
        });
  }

  boolean isSafeToRepeat(Throwable connectFailure) {
    return READS.contains(httpMethod) || evidence.isUnsent(connectFailure);
  }
}
