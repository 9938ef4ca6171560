package dev.muster.requests;

import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockingDetails;
import static org.mockito.Mockito.spy;

import feign.Capability;
import feign.RequestInterceptor;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.ObservationView;
import io.micrometer.observation.transport.SenderContext;
import jakarta.servlet.Filter;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerInterceptor;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ClassUtils;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.servlet.HandlerExceptionResolver;

/** An application that knows nothing of Muster, and uses HTTP clients in the common ways. */
@EnableAutoConfiguration
@EnableFeignClients(clients = Bank.Rates.class)
@SuppressWarnings("removal") // Spring Boot 4.2 deprecates RestTemplate.
class Bank {
  @FeignClient("rates")
  interface Rates {
    @PostMapping("/feign")
    void post();
  }

  /** The objects that the methods of this class have returned, by the names of their beans. */
  final Map<String, Object> declared = new HashMap<>();

  private final RestClient.RequestHeadersUriSpec<?> stub = mock();
  private final ApplicationContext context;
  private final String url;

  Bank(ApplicationContext context) {
    this.context = context;
    this.url = context.getEnvironment().getRequiredProperty("wire");
  }

  /** The entry point for AOT processing. */
  public static void main(String[] args) {
    SpringApplication.run(Bank.class, args);
  }

  private <T> T declare(String name, T bean) {
    declared.put(name, bean);
    return bean;
  }

  /** Adds a customizer of each kind. Their interfaces differ between Spring Boot 3 and 4. */
  static void addCustomizers(GenericApplicationContext context) {
    Stream.of("web.client.", "restclient.")
        .flatMap(in -> Stream.of(in + "RestTemplateCustomizer", in + "RestClientCustomizer"))
        .map(name -> "org.springframework.boot." + name)
        .filter(name -> ClassUtils.isPresent(name, null))
        .forEach(name -> addCustomizer(context, ClassUtils.resolveClassName(name, null)));
  }

  private static <T> void addCustomizer(GenericApplicationContext context, Class<T> type) {
    Object identity = new Object();
    Object customizer =
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> {
              if (method.getDeclaringClass() == Object.class) {
                return method.invoke(identity, arguments);
              } else if (arguments[0] instanceof RestTemplate template) {
                template.getInterceptors().add(header("Customized"));
              } else {
                ((RestClient.Builder) arguments[0]).defaultHeader("Customized", "yes");
              }
              return null;
            });
    context.registerBean(type.getName(), type, () -> type.cast(customizer));
  }

  /** Sends the name of the thread's current observation. */
  private static ClientHttpRequestInterceptor header(String name) {
    return (request, body, next) -> {
      request.getHeaders().add(name, current());
      return next.execute(request, body);
    };
  }

  private static String current() {
    return nameOf(ObservationRegistry.create().getCurrentObservation());
  }

  private static String nameOf(ObservationView observation) {
    return observation == null ? "none" : "in " + observation.getContextView().getName();
  }

  /** Propagates the parent of a call, as Micrometer Tracing does. */
  static final class Tracer implements ObservationHandler<SenderContext<Object>> {
    @Override
    public boolean supportsContext(Observation.Context context) {
      return context instanceof SenderContext;
    }

    @Override
    public void onStart(SenderContext<Object> call) {
      call.getSetter().set(call.getCarrier(), "Trace", nameOf(call.getParentObservation()));
    }
  }

  @Bean
  Tracer tracer() {
    return declare("tracer", new Tracer());
  }

  @Bean
  RestClient.Builder shared() {
    return declare("shared", RestClient.builder());
  }

  @Bean
  @LoadBalanced
  RestClient.Builder balanced() {
    return declare("balanced", RestClient.builder());
  }

  @Bean
  @Primary
  LoadBalancerInterceptor ownBalancer(LoadBalancerClient client) {
    return declare("ownBalancer", new LoadBalancerInterceptor(client));
  }

  @Bean
  RestClient plain() {
    return declare("plain", RestClient.create());
  }

  @Bean
  RestClient traced(ObjectProvider<ObservationRegistry> registry) {
    return declare(
        "traced",
        RestClient.builder().observationRegistry(registry.getIfAvailable(this::tracing)).build());
  }

  @Bean
  RestTemplate template() {
    return declare("template", new RestTemplate());
  }

  @Bean
  WebClient.Builder webBuilder() {
    return declare("webBuilder", WebClient.builder());
  }

  @Bean
  WebClient web(WebClient.Builder builder, ObjectProvider<ObservationRegistry> registry) {
    WebClient.Builder own = builder.clone();
    registry.ifAvailable(own::observationRegistry);
    return declare("web", own.defaultHeader("Token", "web").build());
  }

  @Bean
  RestClient spied() {
    RestClient spy = spy(RestClient.create());
    doReturn(stub).when(spy).get();
    return declare("spied", spy);
  }

  @Bean
  RestTemplate mocked() {
    return declare("mocked", mock(RestTemplate.class));
  }

  @Bean
  RequestInterceptor feignToken() {
    return request -> request.header("Token", "feign");
  }

  @Bean
  Capability capability() {
    return declare("capability", new NoCapability());
  }

  /** Feign calls it through reflection. */
  public static final class NoCapability implements Capability {}

  @Bean
  @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
  Filter signIn(ObjectProvider<HandlerExceptionResolver> resolver) {
    declare("handlerExceptionResolver", resolver.getObject());
    return (request, response, chain) -> chain.doFilter(request, response);
  }

  private ObservationRegistry tracing() {
    ObservationRegistry registry = ObservationRegistry.create();
    registry.observationConfig().observationHandler(new Tracer());
    return registry;
  }

  /** Makes a call with each client, within an observation. */
  void call() {
    Observation.createNotStarted("job", tracing())
        .observe(() -> {
          callWithRestClients();
          callWithTemplates();
          callWithWebClients();
          context.getBean(Rates.class).post();
        });
  }

  private void callWithRestClients() {
    RestClient.Builder shared = context.getBean("shared", RestClient.Builder.class);
    shared.requestFactory(new JdkClientHttpRequestFactory());
    RestClient weather = shared.build();
    RestClient cloned = shared.clone().requestInterceptor(header("Cloned")).build();
    RestClient bank =
        shared
            .requestInitializer(request -> request.getHeaders().setBearerAuth("bank"))
            .requestInterceptor(header("Bank"))
            .build();
    post(weather, "/weather");
    post(cloned, "/cloned");
    post(bank, "/bank");
    RestClient plain = context.getBean("plain", RestClient.class);
    post(plain.mutate().requestInterceptor(header("Mutated")).build(), "/mutated");
    post(plain, "/plain");
    post(context.getBean("traced", RestClient.class), "/traced");
    context
        .getBean("balanced", RestClient.Builder.class)
        .build()
        .get()
        .uri("http://ledger/balanced")
        .retrieve()
        .toBodilessEntity();
  }

  private void post(RestClient client, String path) {
    client.post().uri(url + path).body("tea").retrieve().toBodilessEntity();
  }

  private void callWithTemplates() {
    RestTemplate template = context.getBean("template", RestTemplate.class);
    template.postForLocation(url + "/template", "tea");
    post(RestClient.create(template), "/from-template");
    if (context.containsBean("restTemplateBuilder")) { // A reactive application has none.
      RestTemplate built =
          ReflectionTestUtils.invokeMethod(context.getBean("restTemplateBuilder"), "build");
      built.postForLocation(url + "/built", "tea");
    }
  }

  private void callWithWebClients() {
    WebClient.Builder builder = context.getBean("webBuilder", WebClient.Builder.class);
    WebClient first = builder.build();
    builder.filters(filters -> {
      String others = Integer.toString(filters.size());
      filters.add((request, next) ->
          next.exchange(
              ClientRequest.from(request)
                  .header("Filters", others)
                  .header("Current", current())
                  .build()));
    });
    for (WebClient client : List.of(first, builder.build(), context.getBean(WebClient.class))) {
      client.post().uri(url + "/web").bodyValue("tea").retrieve().toBodilessEntity().block();
    }
  }

  boolean areMocksIntact() {
    return context.getBean("spied", RestClient.class).get() == stub
        && mockingDetails(context.getBean("spied")).getInvocations().size() == 1
        && mockingDetails(context.getBean("mocked")).getInvocations().isEmpty();
  }
}
