package dev.muster.spring.discovery;

import dev.muster.client.InstanceSelector;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.core.NativeDetector;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Repeats a load-balanced call that got no connection, so that it goes to another instance.
 *
 * <p>Spring Cloud's own retries decide by the HTTP method, so they repeat a GET that was sent, and
 * give up on a POST that was not. They also need Spring Retry, whose presence changes other
 * libraries. This class instead advises the beans that choose an instance and call it.
 */
final class ConnectRetries implements BeanPostProcessor {
  private static final int ATTEMPTS_MAX = 10;
  private static final String CLOUD = "org.springframework.cloud.";

  /** The method to repeat, by the name of its class, most of which are optional. */
  private static final Map<String, String> METHODS =
      Map.of(
          CLOUD + "client.loadbalancer.LoadBalancerInterceptor", "intercept",
          CLOUD + "client.loadbalancer.RetryLoadBalancerInterceptor", "intercept",
          CLOUD + "client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction",
              "filter",
          CLOUD + "openfeign.loadbalancer.FeignBlockingLoadBalancerClient", "execute",
          CLOUD + "openfeign.loadbalancer.RetryableFeignBlockingLoadBalancerClient", "execute",
          CLOUD + "gateway.filter.ReactiveLoadBalancerClientFilter", "filter");

  private final ObjectProvider<CallOutcomes> outcomes;

  ConnectRetries(ObjectProvider<CallOutcomes> outcomes) {
    this.outcomes = outcomes;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    String method = METHODS.get(bean.getClass().getName());
    if (method == null || NativeDetector.inNativeImage()) {
      return bean;
    }
    MethodInterceptor advice =
        invocation -> {
          var call = (ProxyMethodInvocation) invocation;
          if (call.getMethod().getName().equals(method)) {
            return new Attempts(call).run();
          }
          return call.getMethod().isDefault() ? runDefaultMethod(call) : call.proceed();
        };
    ProxyFactory proxy = new ProxyFactory(bean);
    proxy.setProxyTargetClass(true);
    proxy.addAdvice(advice);
    return proxy.getProxy(bean.getClass().getClassLoader());
  }

  /**
   * Runs a default method against the proxy. Spring chains interceptors and filters with such
   * methods, and on the bean itself they would build a chain without the advice.
   */
  private static @Nullable Object runDefaultMethod(ProxyMethodInvocation call) throws Throwable {
    Class<?> type = call.getMethod().getDeclaringClass();
    InvocationHandler handler =
        (self, method, arguments) ->
            method.isDefault()
                ? InvocationHandler.invokeDefault(self, method, arguments)
                : AopUtils.invokeJoinpointUsingReflection(call.getProxy(), method, arguments);
    Object view = Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
    return AopUtils.invokeJoinpointUsingReflection(view, call.getMethod(), call.getArguments());
  }

  /** The attempts of one call, which end when an instance fails for the second time. */
  private final class Attempts {
    private final ProxyMethodInvocation call;
    private final Set<URI> tried = ConcurrentHashMap.newKeySet();

    Attempts(ProxyMethodInvocation call) {
      this.call = call;
    }

    @Nullable Object run() throws Throwable {
      if (call.getMethod().getReturnType() == Mono.class) {
        return Mono.defer(this::runReactive);
      }
      while (true) {
        try {
          return call.invocableClone().proceed();
        } catch (IOException failure) {
          if (!mayRetry(failure)) {
            throw failure;
          }
        }
      }
    }

    private Mono<Object> runReactive() {
      // A gateway notes in the attributes that it has routed the request, and where to.
      Map<String, Object> attributes =
          call.getArguments()[0] instanceof ServerWebExchange exchange
              ? exchange.getAttributes()
              : new HashMap<>();
      Map<String, Object> before = new HashMap<>(attributes);
      return attempt()
          .onErrorResume(
              InstanceSelector::isConnectFailure,
              failure ->
                  Mono.defer(
                          () -> {
                            if (!mayRetry(failure)) {
                              return Mono.error(failure);
                            }
                            attributes.keySet().retainAll(before.keySet());
                            attributes.putAll(before);
                            return runReactive();
                          })
                      .subscribeOn(Schedulers.boundedElastic()));
    }

    private Mono<Object> attempt() {
      try {
        return Mono.from((Mono<?>) Objects.requireNonNull(call.invocableClone().proceed()));
      } catch (Throwable failure) {
        return Mono.error(failure);
      }
    }

    private boolean mayRetry(Throwable failure) {
      ServiceInstance instance = outcomes.getObject().unreachedBy(failure);
      return instance != null && tried.add(instance.getUri()) && tried.size() < ATTEMPTS_MAX;
    }
  }
}
