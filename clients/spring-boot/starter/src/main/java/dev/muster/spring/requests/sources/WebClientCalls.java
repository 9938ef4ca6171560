package dev.muster.spring.requests.sources;

import dev.muster.client.SourceCounter;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** Counts the calls of each {@code WebClient} that is a bean, or comes from a builder that is. */
final class WebClientCalls implements BeanPostProcessor {
  private final SourceCounter counter;

  WebClientCalls(SourceCounter counter) {
    this.counter = counter;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (bean instanceof WebClient.Builder builder && ClientBeans.isSpringsOwn(bean)) {
      return count(builder, name);
    }
    return bean instanceof WebClient client && ClientBeans.isSpringsOwn(bean)
        ? count(client.mutate(), name).build()
        : bean;
  }

  /** The filter goes first, so that a call that moves to another instance counts once. */
  private WebClient.Builder count(WebClient.Builder builder, String beanName) {
    return builder.filters(
        filters -> {
          filters.removeIf(Filter.class::isInstance);
          filters.add(0, new Filter(counter, ClientBeans.declaredName(beanName)));
        });
  }

  private record Filter(SourceCounter counter, String client) implements ExchangeFilterFunction {
    /** A call that is cancelled before its response has failed, because timeouts end that way. */
    @Override
    public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
      return Mono.using(
          () -> counter.startCall(client),
          call ->
              next.exchange(request)
                  .doOnNext(response -> call.finish(response.statusCode().value())),
          SourceCounter.Call::fail);
    }
  }
}
