package dev.muster.spring.requests.sources;

import dev.muster.client.SourceCounter;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestInitializer;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.observation.ClientRequestObservationContext;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/**
 * Counts the calls of {@code RestClient} and {@code RestTemplate} through their observations. An
 * interceptor would make them buffer every request body.
 *
 * <p>Spring Boot adds this handler to the application's registry, if there is one. A client or
 * builder without a registry gets a private one.
 */
final class BlockingCalls
    implements BeanPostProcessor, ObservationHandler<ClientRequestObservationContext> {
  private static final String REGISTRY_FIELD = "observationRegistry";

  private final SourceCounter counter;
  private final ObservationRegistry registry =
      new UnscopedRegistry(new ObservationRegistry.ObservationConfig());

  /** The client of each request that is about to start. Spring 6.1 has no request attributes. */
  private final Map<ClientHttpRequest, String> clients =
      Collections.synchronizedMap(new WeakHashMap<>());

  BlockingCalls(SourceCounter counter) {
    this.counter = counter;
    registry.observationConfig().observationHandler(this);
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (bean instanceof RestTemplate template) {
      observe(template);
      template.getClientHttpRequestInitializers().add(naming(name));
    } else if (bean instanceof RestClient.Builder builder && ClientBeans.isSpringsOwn(bean)) {
      observe(builder).requestInitializer(naming(name));
    } else if (bean instanceof RestClient client && ClientBeans.isSpringsOwn(bean)) {
      return observe(client.mutate()).requestInitializer(naming(name)).build();
    }
    return bean;
  }

  void observe(RestTemplate template) {
    if (ObservationRegistry.NOOP.equals(template.getObservationRegistry())) {
      template.setObservationRegistry(registry);
    }
  }

  /** The builder has no accessor for its registry. If the field is missing, the registry stays. */
  private RestClient.Builder observe(RestClient.Builder builder) {
    DirectFieldAccessor fields = new DirectFieldAccessor(builder);
    boolean hasNone =
        fields.isReadableProperty(REGISTRY_FIELD)
            && ObservationRegistry.NOOP.equals(fields.getPropertyValue(REGISTRY_FIELD));
    return hasNone ? builder.observationRegistry(registry) : builder;
  }

  private ClientHttpRequestInitializer naming(String beanName) {
    String client = ClientBeans.declaredName(beanName);
    return request -> clients.put(request, client);
  }

  @Override
  public boolean supportsContext(Observation.Context context) {
    return context instanceof ClientRequestObservationContext;
  }

  @Override
  public void onStart(ClientRequestObservationContext context) {
    String client =
        Objects.requireNonNullElse(clients.remove(context.getCarrier()), SourceCounter.OTHERS);
    context.computeIfAbsent(SourceCounter.Call.class, key -> counter.startCall(client));
  }

  @Override
  public void onStop(ClientRequestObservationContext context) {
    SourceCounter.Call call = context.getRequired(SourceCounter.Call.class);
    ClientHttpResponse response = context.getResponse();
    try {
      if (response == null || context.getError() != null) {
        call.fail();
      } else {
        call.finish(response.getStatusCode().value());
      }
    } catch (IOException e) {
      call.fail();
    }
  }

  /**
   * Micrometer's registries share the thread's current observation, which traces depend on. This
   * one leaves it alone.
   */
  private record UnscopedRegistry(ObservationConfig observationConfig)
      implements ObservationRegistry {
    @Override
    public @Nullable Observation getCurrentObservation() {
      return null;
    }

    @Override
    public Observation.@Nullable Scope getCurrentObservationScope() {
      return null;
    }

    @Override
    public void setCurrentObservationScope(Observation.@Nullable Scope scope) {}
  }
}
