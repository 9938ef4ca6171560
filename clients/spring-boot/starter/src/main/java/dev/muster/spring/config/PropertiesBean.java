package dev.muster.spring.config;

import java.beans.PropertyDescriptor;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.InitDestroyAnnotationBeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * A {@code @ConfigurationProperties} bean. It is updated from a bound copy, because binding it
 * again would keep removed values and empty its lists while other threads read them.
 */
final class PropertiesBean {
  private final ConfigurableApplicationContext context;
  private final ConfigurationPropertiesBean bean;
  private final Class<?> type;

  private PropertiesBean(ConfigurableApplicationContext context, ConfigurationPropertiesBean bean) {
    this.context = context;
    this.bean = bean;
    this.type = ClassUtils.getUserClass(bean.getInstance());
  }

  /** Returns null unless the bean is a singleton with the annotation. */
  static @Nullable PropertiesBean find(ConfigurableApplicationContext context, String name) {
    Object instance = context.getBeanFactory().getSingleton(name);
    ConfigurationPropertiesBean bean =
        instance == null
            ? null
            : ConfigurationPropertiesBean.get(context, BeanCopies.withoutProxy(instance), name);
    return bean == null ? null : new PropertiesBean(context, bean);
  }

  /**
   * Binds and validates a new instance, and throws if that fails. A library's object is only bound,
   * because initializing it could open connections.
   */
  Object bindCopy() {
    if (isSettingsClass()) {
      return BeanCopies.create(context.getBeanFactory(), bean.getName());
    }
    Object copy = BeanUtils.instantiateClass(type);
    context
        .getBean(ConfigurationPropertiesBindingPostProcessor.class)
        .postProcessBeforeInitialization(copy, bean.getName());
    return copy;
  }

  private boolean isConstructorBound() {
    return bean.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT;
  }

  /** Returns whether the bean's class is in the application's packages instead of a library's. */
  boolean isOwn() {
    return isOwn(type);
  }

  private boolean isOwn(Class<?> candidate) {
    return AutoConfigurationPackages.has(context)
        && AutoConfigurationPackages.get(context).stream()
            .anyMatch(name -> candidate.getName().startsWith(name + "."));
  }

  /** Returns false for immutable beans, and for a library's objects such as connection pools. */
  boolean isRebindable() {
    Set<String> excluded =
        StringUtils.commaDelimitedListToSet(
            context.getEnvironment().getProperty("spring.cloud.refresh.never-refreshable"));
    return !isConstructorBound()
        && !excluded.contains(type.getName())
        && !excluded.contains(bean.getName())
        && isSettingsClass();
  }

  private boolean isSettingsClass() {
    return isOwn() || type.isAnnotationPresent(ConfigurationProperties.class);
  }

  /**
   * Takes the changed properties from a copy, and runs the bean's lifecycle methods again.
   *
   * @return whether every changed name that the bean binds has public accessors to copy it with
   */
  boolean update(
      Object copy,
      Set<ConfigurationPropertyName> changed,
      Predicate<ConfigurationPropertyName> isBound) {
    ConfigurationPropertyName prefix = ConfigurationPropertyName.of(bean.getAnnotation().prefix());
    Set<ConfigurationPropertyName> pending = new HashSet<>(changed);
    context.getAutowireCapableBeanFactory().destroyBean(bean.getInstance());
    copy(copy, bean.getInstance(), prefix, pending);
    initialize();
    return pending.stream().filter(prefix::isAncestorOf).noneMatch(isBound);
  }

  /** Copies the properties that contain a pending name, and removes those names from the set. */
  private void copy(
      Object from,
      Object to,
      ConfigurationPropertyName prefix,
      Set<ConfigurationPropertyName> pending) {
    BeanWrapper source = PropertyAccessorFactory.forBeanPropertyAccess(from);
    BeanWrapper target = PropertyAccessorFactory.forBeanPropertyAccess(to);
    for (PropertyDescriptor property : target.getPropertyDescriptors()) {
      ConfigurationPropertyName name =
          prefix.append(ConfigurationPropertyName.adapt(property.getName(), '.'));
      Predicate<ConfigurationPropertyName> isInside =
          other -> name.equals(other) || name.isAncestorOf(other);
      if (property.getReadMethod() == null || pending.stream().noneMatch(isInside)) {
        continue;
      }
      Object value = source.getPropertyValue(property.getName());
      Object old = target.getPropertyValue(property.getName());
      if (old != null
          && value != null
          && old.getClass() == value.getClass()
          && (isOwn(old.getClass()) || property.getWriteMethod() == null)) {
        // Update the nested object in place, because other beans may hold it.
        copy(value, old, name, pending);
      }
      if (pending.stream().anyMatch(isInside)) {
        if (property.getWriteMethod() != null) {
          ReflectionUtils.makeAccessible(property.getWriteMethod());
          ReflectionUtils.invokeMethod(property.getWriteMethod(), to, value);
        } else if (!replaceContent(old, value)) {
          continue;
        }
        pending.removeIf(isInside);
      }
    }
  }

  /** Updates a map or collection that has no setter. Returns false for other values. */
  @SuppressWarnings("unchecked") // Both values come from the same getter.
  private static boolean replaceContent(@Nullable Object old, @Nullable Object value) {
    if (old instanceof Map<?, ?> map && value instanceof Map<?, ?> entries) {
      ((Map<Object, Object>) map).putAll(entries);
      map.keySet().retainAll(entries.keySet());
      return true;
    }
    if (old instanceof Collection<?> collection && value instanceof Collection<?> elements) {
      collection.clear();
      ((Collection<Object>) collection).addAll(elements);
      return true;
    }
    return false;
  }

  /** Runs {@code @PostConstruct} and {@code afterPropertiesSet}, which may derive other values. */
  private void initialize() {
    context
        .getBeanProvider(InitDestroyAnnotationBeanPostProcessor.class)
        .forEach(
            processor ->
                processor.postProcessBeforeInitialization(bean.getInstance(), bean.getName()));
    if (bean.getInstance() instanceof InitializingBean initializing) {
      try {
        initializing.afterPropertiesSet();
      } catch (Exception e) {
        throw new BeanCreationException(bean.getName(), "Initialization failed", e);
      }
    }
  }
}
