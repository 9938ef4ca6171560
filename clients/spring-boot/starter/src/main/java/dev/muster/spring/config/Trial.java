package dev.muster.spring.config;

import dev.muster.client.ConfigRejectedException;
import dev.muster.spring.internal.Environments;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.annotation.AutowiredAnnotationBeanPostProcessor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.ConstructorBound;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.CommonAnnotationBeanPostProcessor;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.Assert;
import org.springframework.util.ReflectionUtils;

/**
 * Tries an environment on copies of beans, in a context that the application never sees. The copies
 * get each other injected, and otherwise the application's beans.
 *
 * <p>That context has no post-processors for jobs, listeners or proxies. A bean that {@linkplain
 * ConfiguredBean#holdsResources holds resources} is at most bound, and never initialized. Static
 * fields that the copies assign get their values back.
 */
final class Trial {
  /**
   * A bound copy of a bean.
   *
   * @param boundValues the values that the binder passed to its setters
   */
  record Copy(Object instance, Map<ConfigurationPropertyName, Object> boundValues) {}

  private final Set<String> uninitialized = new HashSet<>();
  private final Map<String, Copy> copies = new HashMap<>();
  private final Map<String, ConfigRejectedException> failures = new LinkedHashMap<>();
  private final Lookups lookups;
  private final DefaultListableBeanFactory beans;
  private Map<ConfigurationPropertyName, Object> lastBound = Map.of();

  /**
   * Checks the log levels, the beans' {@code @Value} expressions, the copies and a gateway's
   * routes.
   */
  Trial(
      ConfigurableApplicationContext application,
      ConfigurableEnvironment environment,
      List<ConfiguredBean> affected,
      FieldAccesses code,
      Lookups lookups) {
    this.lookups = lookups;
    ConfigurableEnvironment observed = Environments.copy(environment);
    observed.getPropertySources().addFirst(lookups.asSource());
    beans = createFactory(application, observed);
    List<ConfiguredBean> copied = affected.stream().filter(Trial::canCopy).toList();
    copied.forEach(this::define);
    Map<Field, Optional<Object>> statics = new HashMap<>();
    for (ConfiguredBean bean : copied) {
      for (Field field : code.staticsWrittenBy(bean)) {
        ReflectionUtils.makeAccessible(field);
        statics.put(field, Optional.ofNullable(ReflectionUtils.getField(field, null)));
      }
    }
    try {
      check(LogLevels.PREFIX.toString(), "", () -> LogLevels.bind(environment));
      for (ConfiguredBean bean : affected) {
        for (ValuePoint point : ValuePoint.of(bean)) {
          check(bean.name() + point, point + ": ", () -> point.resolve(beans));
        }
      }
      for (ConfiguredBean bean : copied) {
        check(bean.name(), "", () -> beans.getBean(ConfiguredBean.injectedName(bean.name())));
      }
      if (Libraries.hasGateway(application)) {
        copies.forEach((name, copy) ->
            check(name, "", () -> GatewayRoutes.validate(application, copy.instance)));
      }
    } finally {
      statics.forEach((field, value) -> ReflectionUtils.setField(field, null, value.orElse(null)));
    }
  }

  /** Returns the failures, by the name of the check. */
  Map<String, ConfigRejectedException> failures() {
    return failures;
  }

  /** Returns null if the copy could not be created. */
  @Nullable Copy copyOf(ConfiguredBean bean) {
    return failures.containsKey(bean.name()) ? null : copies.get(bean.name());
  }

  private void check(String name, String subject, Runnable check) {
    try {
      check.run();
    } catch (ConfigRejectedException e) {
      failures.putIfAbsent(name, e);
    } catch (RuntimeException | LinkageError e) {
      failures.putIfAbsent(name, Rejections.of(subject, e));
    }
  }

  private static boolean canCopy(ConfiguredBean bean) {
    return bean.prefix() != null || (bean.isRefreshScoped() && !bean.holdsResources());
  }

  private void define(ConfiguredBean bean) {
    String name = ConfiguredBean.injectedName(bean.name());
    BeanDefinition injected = bean.context().getBeanFactory().getMergedBeanDefinition(name);
    RootBeanDefinition definition = bean.definition().cloneBeanDefinition();
    definition.setScope(BeanDefinition.SCOPE_SINGLETON);
    definition.setAutowireCandidate(injected.isAutowireCandidate());
    definition.setPrimary(injected.isPrimary());
    if (bean.isConstructorBound()) {
      definition.setInstanceSupplier(() -> ConstructorBound.from(beans, name, bean.type()));
    } else if (bean.prefix() != null && !bean.isSettingsClass()) {
      // The bean method of a library's object may connect.
      definition.setInstanceSupplier(() -> BeanUtils.instantiateClass(bean.type()));
      uninitialized.add(name);
    }
    if (bean.holdsResources()) {
      uninitialized.add(name);
    }
    beans.registerBeanDefinition(name, definition);
  }

  /** The context is refreshed while it is empty and never closed, so the copies get no events. */
  private DefaultListableBeanFactory createFactory(
      ConfigurableApplicationContext application, ConfigurableEnvironment environment) {
    DefaultListableBeanFactory factory =
        new DefaultListableBeanFactory(application.getBeanFactory()) {
          // A bean method may return the object that is in use, which a trial must not bind.
          @Override
          protected BeanWrapper createBeanInstance(
              String name, RootBeanDefinition definition, @Nullable Object @Nullable [] arguments) {
            BeanWrapper created = super.createBeanInstance(name, definition, arguments);
            if (created.getWrappedInstance() != application.getBeanFactory().getSingleton(name)) {
              return created;
            }
            Assert.state(
                !(created.getWrappedInstance() instanceof Map), "The map's defaults are unknown");
            return new BeanWrapperImpl(BeanUtils.instantiateClass(created.getWrappedClass()));
          }

          @Override
          protected void invokeInitMethods(
              String name, Object bean, @Nullable RootBeanDefinition definition) throws Throwable {
            if (!uninitialized.contains(name)) {
              super.invokeInitMethods(name, bean, definition);
            }
          }
        };
    factory.copyConfigurationFrom(application.getBeanFactory());
    factory.getBeanPostProcessors().clear();
    factory.addEmbeddedValueResolver(environment::resolveRequiredPlaceholders);
    factory.registerSingleton(
        "musterRecorder", (ConfigurationPropertiesBindHandlerAdvisor) Recorder::new);
    ConfigurationPropertiesBindingPostProcessor.register(factory);
    GenericApplicationContext context = new GenericApplicationContext(factory);
    context.setEnvironment(environment);
    context.refresh();
    factory.setSerializationId(null);

    AutowiredAnnotationBeanPostProcessor injection = new AutowiredAnnotationBeanPostProcessor();
    injection.setBeanFactory(factory);
    CommonAnnotationBeanPostProcessor initialization =
        new CommonAnnotationBeanPostProcessor() {
          @Override
          public Object postProcessBeforeInitialization(Object bean, String name) {
            copies.put(name, new Copy(bean, lastBound));
            return uninitialized.contains(name)
                ? bean
                : super.postProcessBeforeInitialization(bean, name);
          }
        };
    initialization.setBeanFactory(factory);
    factory.addBeanPostProcessors(List.of(initialization, injection));
    return factory;
  }

  /** Records the values of one bean's binding. */
  private final class Recorder extends AbstractBindHandler {
    private final Map<ConfigurationPropertyName, Object> values = new HashMap<>();

    Recorder(BindHandler parent) {
      super(parent);
      lastBound = values;
    }

    @Override
    public <T> Bindable<T> onStart(
        ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
      Class<?> type = target.getType().toClass();
      if (type.isRecord() || BeanProperty.isJavaBean(type)) {
        lookups.recordObject(name);
      }
      return super.onStart(name, target, context);
    }

    @Override
    public Object onSuccess(
        ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
      Object value = super.onSuccess(name, target, context, result);
      values.put(name, value);
      return value;
    }
  }
}
