package dev.muster.spring.config;

import dev.muster.spring.internal.Fields;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.support.AbstractAutowireCapableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.annotation.CommonAnnotationBeanPostProcessor;
import org.springframework.util.ReflectionUtils;

/**
 * Gives a {@code @ConfigurationProperties} singleton its new values, within the same lifecycle as
 * Spring Cloud's rebinder: the bean is destroyed, bound and initialized.
 *
 * <p>Only the binding differs. Spring Boot's binder would keep removed values, draw random ones
 * again, and empty lists while other threads read them. So the setters of the changed properties
 * get the values that the binder passed to a trial copy. If there is no value or no setter, the
 * bean takes the copy's field.
 */
final class Rebinding {
  private final Change change;
  private final Trial.Copy copy;
  private final FieldAccesses code;
  private final Set<ConfigurationPropertyName> unapplied = new HashSet<>();

  private Rebinding(Change change, Trial.Copy copy, FieldAccesses code) {
    this.change = change;
    this.copy = copy;
    this.code = code;
  }

  /**
   * Rebinds the bean, and throws if a setter or its initialization fails.
   *
   * @return the properties that still have their old values
   */
  static Set<ConfigurationPropertyName> run(
      ConfiguredBean bean, Change change, Trial.Copy copy, FieldAccesses code) {
    AbstractAutowireCapableBeanFactory beans =
        (AbstractAutowireCapableBeanFactory) bean.context().getBeanFactory();
    Object live = ConfiguredBean.withoutProxy(beans.getBean(bean.name()));
    Rebinding rebinding = new Rebinding(change, copy, code);
    List<BeanPostProcessor> processors = new ArrayList<>(beans.getBeanPostProcessors());
    if (processors.stream().noneMatch(CommonAnnotationBeanPostProcessor.class::isInstance)) {
      // AOT processing removes the processor that calls @PreDestroy and @PostConstruct methods.
      CommonAnnotationBeanPostProcessor callbacks = new CommonAnnotationBeanPostProcessor();
      callbacks.postProcessBeforeDestruction(live, bean.name());
      processors.add(callbacks);
    }
    beans.destroyBean(live);
    try {
      for (BeanPostProcessor processor : processors) {
        if (processor instanceof ConfigurationPropertiesBindingPostProcessor) {
          rebinding.update(live, copy.instance(), Objects.requireNonNull(bean.prefix()));
        } else {
          processor.postProcessBeforeInitialization(live, bean.name());
        }
      }
      if (live instanceof InitializingBean initializing) {
        initializing.afterPropertiesSet();
      }
      // A job, for example, is scheduled on the proxy that an earlier processor returns.
      Object exposed = live;
      for (BeanPostProcessor processor : processors) {
        exposed =
            Objects.requireNonNullElse(
                processor.postProcessAfterInitialization(exposed, bean.name()), exposed);
      }
    } catch (Exception e) {
      throw new BeanCreationException(bean.name(), "Initialization failed", e);
    }
    return rebinding.unapplied;
  }

  private void update(Object live, Object fresh, ConfigurationPropertyName prefix) {
    if (live instanceof Map<?, ?> entries) {
      updateEntries(entries, (Map<?, ?>) fresh, prefix);
      return;
    }
    for (BeanProperty property : BeanProperty.of(live.getClass())) {
      ConfigurationPropertyName name = BeanProperty.nameOf(prefix, property.name());
      if (!change.touches(name)) {
        continue;
      }
      Object old = property.get(live);
      Object value = property.get(fresh);
      if (old != null
          && value != null
          && isSameJavaBean(old, value)
          && !change.names().contains(name)) {
        update(old, value, name); // In place, because other beans may hold the nested object.
        continue;
      }
      Object bound = copy.boundValues().get(name);
      keepRandomEntries(name, old, property.setters().isEmpty() ? value : bound);
      if ((bound == null || !property.set(live, bound)) && !takeFields(live, fresh, property)) {
        unapplied.add(name);
      }
    }
  }

  /**
   * Updates a bean that is itself a map, and so cannot be replaced. Other threads may be reading
   * it, so only a concurrent map can gain or lose keys.
   */
  @SuppressWarnings("unchecked") // Both maps come from the same bean definition.
  private void updateEntries(Map<?, ?> live, Map<?, ?> fresh, ConfigurationPropertyName prefix) {
    Map<Object, Object> entries = (Map<Object, Object>) live;
    keepRandomEntries(prefix, live, fresh);
    if (live instanceof ConcurrentMap) {
      entries.putAll(fresh);
      entries.keySet().retainAll(fresh.keySet());
    } else if (live.keySet().equals(fresh.keySet())) {
      VarHandle.releaseFence();
      entries.replaceAll((key, old) -> fresh.get(key));
    } else {
      unapplied.add(prefix);
    }
  }

  private static boolean isSameJavaBean(Object old, Object value) {
    return old.getClass() == value.getClass() && BeanProperty.isJavaBean(old.getClass());
  }

  @SuppressWarnings("unchecked") // Both maps belong to the same property.
  private void keepRandomEntries(
      ConfigurationPropertyName name, @Nullable Object old, @Nullable Object value) {
    if (old instanceof Map<?, ?> oldEntries && value instanceof Map<?, ?> entries) {
      oldEntries.forEach((key, oldEntry) -> {
        ConfigurationPropertyName entry =
            name.append(ConfigurationPropertyName.adapt(String.valueOf(key), '.'));
        if (!change.touches(entry) && change.setWithin(entry).anyMatch(change.after()::isRandom)) {
          ((Map<Object, Object>) entries).replace(key, oldEntry);
        }
      });
    }
  }

  /**
   * Copies the fields that store the property: the one with its name, and those that its setters
   * assign.
   *
   * @return false if there is none, if one cannot be written, or if one is static and so has no
   *     default to return to
   */
  private boolean takeFields(Object live, Object fresh, BeanProperty property) {
    Set<String> assigned = code.fieldsAssignedBy(property.setters());
    List<Field> fields = new ArrayList<>();
    ReflectionUtils.doWithFields(
        live.getClass(),
        fields::add,
        field ->
            field.getName().equalsIgnoreCase(property.name())
                || assigned.contains(field.getName()));
    boolean isComplete = !fields.isEmpty();
    VarHandle.releaseFence(); // The fields may not be volatile, and other threads read them.
    for (Field field : fields) {
      isComplete &=
          !Modifier.isStatic(field.getModifiers())
              && field.trySetAccessible()
              && Fields.trySet(field, live, ReflectionUtils.getField(field, fresh));
    }
    return isComplete;
  }
}
