package dev.muster.spring.config;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Resource;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * A bean's definition, and what follows from it for a change of the configuration.
 *
 * @param prefix the prefix of its {@code @ConfigurationProperties}, or null if it has none
 */
record ConfiguredBean(
    ConfigurableApplicationContext context,
    String name,
    RootBeanDefinition definition,
    Class<?> type,
    @Nullable ConfigurationPropertyName prefix) {

  /** Returns the context's beans without creating any. A scoped bean appears as its target. */
  static List<ConfiguredBean> all(ConfigurableApplicationContext context) {
    ConfigurableListableBeanFactory beans = context.getBeanFactory();
    List<ConfiguredBean> all = new ArrayList<>();
    for (String name : beans.getBeanDefinitionNames()) {
      if (beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
          && !definition.isAbstract()
          && !beans.containsBeanDefinition(ScopedProxyUtils.getTargetBeanName(name))) {
        Object instance = beans.getSingleton(name);
        Class<?> type =
            instance == null ? beans.getType(name, false) : withoutProxy(instance).getClass();
        ConfigurationProperties annotation =
            beans.findAnnotationOnBean(name, ConfigurationProperties.class, false);
        all.add(
            new ConfiguredBean(
                context,
                name,
                definition,
                type == null ? Object.class : ClassUtils.getUserClass(type),
                annotation == null ? null : ConfigurationPropertyName.of(annotation.prefix())));
      }
    }
    return all;
  }

  static Object withoutProxy(Object bean) {
    Object target = AopProxyUtils.getSingletonTarget(bean);
    return target == null ? bean : withoutProxy(target);
  }

  /** Returns the name under which a bean is injected, which is its proxy's if it has a scope. */
  static String injectedName(String name) {
    return ScopedProxyUtils.isScopedTarget(name)
        ? ScopedProxyUtils.getOriginalBeanName(name)
        : name;
  }

  /** Returns whether the class is in the application's packages instead of a library's. */
  static boolean isOwn(ConfigurableApplicationContext context, String className) {
    return AutoConfigurationPackages.has(context)
        && AutoConfigurationPackages.get(context).stream()
            .anyMatch(name -> className.startsWith(name + "."));
  }

  /** Returns whether the application defines the bean's class or, for a plain map, its method. */
  boolean isOwn() {
    return isOwn(context, type.getName())
        || (isBoundMap() && type.getName().startsWith("java.") && hasOwnFactoryMethod());
  }

  boolean hasOwnFactoryMethod() {
    Method factory = definition.getResolvedFactoryMethod();
    return factory != null && isOwn(context, factory.getDeclaringClass().getName());
  }

  boolean isBoundMap() {
    return prefix != null && Map.class.isAssignableFrom(type);
  }

  boolean isRefreshScoped() {
    return RefreshAutoConfiguration.REFRESH_SCOPE_NAME.equals(definition.getScope());
  }

  /** Returns whether new instances replace the ones that have old values. */
  boolean isRecreated() {
    return isRefreshScoped() || "request".equals(definition.getScope());
  }

  boolean isConstructorBound() {
    return definition.getAttribute(BindMethod.class.getName()) == BindMethod.VALUE_OBJECT;
  }

  /** Returns false for a library's object, such as a pool, that a bean method has annotated. */
  boolean isSettingsClass() {
    return prefix != null && (isOwn() || type.isAnnotationPresent(ConfigurationProperties.class));
  }

  /** Returns whether the bean is an existing singleton whose properties can be set again. */
  boolean isRebindable() {
    if (!isSettingsClass()
        || isConstructorBound()
        || !context.getBeanFactory().containsSingleton(name)) {
      return false;
    }
    Set<String> excluded =
        StringUtils.commaDelimitedListToSet(
            context.getEnvironment().getProperty("spring.cloud.refresh.never-refreshable"));
    return !excluded.contains(type.getName()) && !excluded.contains(name);
  }

  /** Returns whether the bean can be closed, which suggests that it opens or starts something. */
  boolean holdsResources() {
    String[] destroyMethods = definition.getDestroyMethodNames();
    return Stream.of(AutoCloseable.class, DisposableBean.class, Lifecycle.class)
            .anyMatch(closeable -> closeable.isAssignableFrom(type))
        || Stream.of(destroyMethods == null ? new String[0] : destroyMethods)
            .flatMap(method ->
                method.equals(AbstractBeanDefinition.INFER_METHOD)
                    ? Stream.of("close", "shutdown")
                    : Stream.of(method))
            .anyMatch(method -> ReflectionUtils.findMethod(type, method) != null)
        || methods().anyMatch(method -> method.isAnnotationPresent(PreDestroy.class));
  }

  /** Returns whether the bean can look up beans or values that its dependencies do not show. */
  boolean hasHiddenDependencies() {
    List<Class<?>> held = new ArrayList<>();
    Class<?> instanceType = definition.hasBeanClass() ? definition.getBeanClass() : type;
    ReflectionUtils.doWithFields(instanceType, field -> held.add(field.getType()));
    Stream<Class<?>> parameters =
        creationCode().flatMap(code -> Stream.of(code.getParameterTypes()));
    return held.stream().anyMatch(Environment.class::isAssignableFrom)
        || Stream.concat(held.stream(), parameters)
            .anyMatch(lookup ->
                BeanFactory.class.isAssignableFrom(lookup)
                    || ObjectFactory.class.isAssignableFrom(lookup));
  }

  /** Returns the constructors and methods that Spring may call to create the bean. */
  Stream<Executable> creationCode() {
    String[] initMethods = definition.getInitMethodNames();
    List<String> named = List.of(initMethods == null ? new String[0] : initMethods);
    Stream<Method> callbacks =
        methods()
            .filter(method ->
                named.contains(method.getName())
                    || method.getName().equals("afterPropertiesSet")
                    || Stream.of(PostConstruct.class, Resource.class, Autowired.class, Value.class)
                        .anyMatch(method::isAnnotationPresent));
    return Stream.concat(
        Stream.concat(Stream.ofNullable(definition.getResolvedFactoryMethod()), callbacks),
        Stream.of(type.getDeclaredConstructors()));
  }

  Stream<Method> methods() {
    return Stream.of(ReflectionUtils.getAllDeclaredMethods(type));
  }

  /** Returns the names of the beans that this one was injected into, directly or not. */
  Set<String> dependents() {
    Set<String> found = new HashSet<>();
    Deque<String> pending = new ArrayDeque<>(List.of(name));
    while (!pending.isEmpty()) {
      Stream.of(context.getBeanFactory().getDependentBeans(injectedName(pending.pop())))
          .filter(found::add)
          .forEach(pending::push);
    }
    return found;
  }
}
