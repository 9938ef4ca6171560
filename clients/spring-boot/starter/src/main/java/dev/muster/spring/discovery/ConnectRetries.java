package dev.muster.spring.discovery;

import dev.muster.client.InstanceSelector;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.core.NativeDetector;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Repeats a load-balanced call that got no connection, so that it goes to another instance. Unless
 * the call only reads, that takes {@linkplain SendEvidence proof} that it was not sent.
 *
 * <p>Spring Cloud's own retries decide by the HTTP method, so they repeat a GET that was sent, and
 * give up on a POST that was not. They also need Spring Retry, whose presence changes other
 * libraries. This class instead advises the beans with which Spring Cloud chooses an instance and
 * calls it. If the application declares such a bean itself, it stays as it is.
 */
final class ConnectRetries implements BeanPostProcessor {
  private static final int ATTEMPTS_MAX = 10;
  private static final String CLOUD = "org.springframework.cloud.";

  /** The names of the methods that choose an instance and call it. */
  private static final Set<String> METHODS = Set.of("intercept", "filter", "execute");

  private final ConfigurableListableBeanFactory beans;

  ConnectRetries(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    Function<List<Object>, BalancedCall> observer = observerOf(bean);
    if (observer == null || NativeDetector.inNativeImage() || !isDeclaredBySpringCloud(name)) {
      return bean;
    }
    MethodInterceptor advice =
        invocation -> {
          var call = (ProxyMethodInvocation) invocation;
          if (METHODS.contains(call.getMethod().getName())) {
            return new Attempts(call, observer).run();
          }
          return call.getMethod().isDefault() ? runDefaultMethod(call) : call.proceed();
        };
    ProxyFactory proxy = new ProxyFactory(bean);
    proxy.setProxyTargetClass(true);
    proxy.addAdvice(advice);
    return proxy.getProxy(bean.getClass().getClassLoader());
  }

  private boolean isDeclaredBySpringCloud(String name) {
    Method factory =
        beans.containsBeanDefinition(name)
                && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
            ? definition.getResolvedFactoryMethod()
            : null;
    return factory != null && factory.getDeclaringClass().getName().startsWith(CLOUD);
  }

  /** Recognizes the beans by name, because their libraries are optional. */
  private static @Nullable Function<List<Object>, BalancedCall> observerOf(Object bean) {
    return switch (bean.getClass().getName()) {
      case CLOUD + "client.loadbalancer.LoadBalancerInterceptor",
          CLOUD + "client.loadbalancer.RetryLoadBalancerInterceptor" ->
          BalancedCall::ofRestClient;
      case CLOUD + "client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction" ->
          BalancedCall::ofWebClient;
      case CLOUD + "openfeign.loadbalancer.FeignBlockingLoadBalancerClient",
          CLOUD + "openfeign.loadbalancer.RetryableFeignBlockingLoadBalancerClient" ->
          BalancedCall::ofFeign;
      case CLOUD + "gateway.filter.ReactiveLoadBalancerClientFilter" -> BalancedCall::ofGateway;
      default -> null;
    };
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
    private final Function<List<Object>, BalancedCall> observer;
    private final Set<URI> tried = ConcurrentHashMap.newKeySet();

    Attempts(ProxyMethodInvocation call, Function<List<Object>, BalancedCall> observer) {
      this.call = call;
      this.observer = observer;
    }

    @Nullable Object run() throws Throwable {
      if (call.getMethod().getReturnType() == Mono.class) {
        return Mono.defer(this::runReactive);
      }
      while (true) {
        BalancedCall attempt = observer.apply(Arrays.asList(call.getArguments()));
        try {
          return proceed(attempt);
        } catch (IOException failure) {
          if (!mayRetry(attempt, failure)) {
            throw failure;
          }
        }
      }
    }

    private Mono<Object> runReactive() {
      BalancedCall attempt = observer.apply(Arrays.asList(call.getArguments()));
      return proceedReactive(attempt)
          .onErrorResume(
              InstanceSelector::isConnectFailure,
              failure ->
                  Mono.defer(
                          () -> {
                            if (!mayRetry(attempt, failure)) {
                              return Mono.error(failure);
                            }
                            attempt.reset().run();
                            return runReactive();
                          })
                      .subscribeOn(Schedulers.boundedElastic()));
    }

    private @Nullable Object proceed(BalancedCall attempt) throws Throwable {
      return call.invocableClone(attempt.arguments().toArray()).proceed();
    }

    private Mono<Object> proceedReactive(BalancedCall attempt) {
      try {
        return Mono.from((Mono<?>) Objects.requireNonNull(proceed(attempt)));
      } catch (Throwable failure) {
        return Mono.error(failure);
      }
    }

    private boolean mayRetry(BalancedCall attempt, Throwable failure) {
      ServiceInstance instance =
          beans.getBean(CallOutcomes.BEAN, CallOutcomes.class).deadInstanceOf(failure);
      return instance != null
          && attempt.isSafeToRepeat(failure)
          && tried.add(instance.getUri())
          && tried.size() < ATTEMPTS_MAX;
    }
  }
}
