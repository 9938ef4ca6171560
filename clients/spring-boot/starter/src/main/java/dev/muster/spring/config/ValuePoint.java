package dev.muster.spring.config;

import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** A field or parameter with {@code @Value}. */
record ValuePoint(
    ConfigurableListableBeanFactory beans,
    String bean,
    DependencyDescriptor target,
    String expression) {
  /** Returns the points in a bean's class and in its factory method. */
  static List<ValuePoint> of(ConfigurableListableBeanFactory beans, String bean) {
    List<ValuePoint> points = new ArrayList<>();
    List<Executable> executables = new ArrayList<>();
    if (beans.getMergedBeanDefinition(bean) instanceof RootBeanDefinition definition
        && definition.getResolvedFactoryMethod() != null) {
      executables.add(definition.getResolvedFactoryMethod());
    }
    Class<?> type =
        ClassUtils.getUserClass(Objects.requireNonNullElse(beans.getType(bean), Object.class));
    executables.addAll(List.of(type.getDeclaredConstructors()));
    ReflectionUtils.doWithMethods(
        type,
        executables::add,
        method ->
            method.isAnnotationPresent(Autowired.class) || method.isAnnotationPresent(Value.class));
    ReflectionUtils.doWithFields(
        type,
        field -> {
          Value value = AnnotatedElementUtils.findMergedAnnotation(field, Value.class);
          if (value != null) {
            points.add(
                new ValuePoint(beans, bean, new DependencyDescriptor(field, true), value.value()));
          }
        });
    for (Executable executable : executables) {
      for (int i = 0; i < executable.getParameterCount(); i++) {
        MethodParameter parameter = MethodParameter.forExecutable(executable, i);
        Value value = parameter.getParameterAnnotation(Value.class);
        if (value == null
            && executable instanceof Method method
            && method.getReturnType() == void.class) {
          value = method.getAnnotation(Value.class);
        }
        if (value != null) {
          points.add(
              new ValuePoint(
                  beans, bean, new DependencyDescriptor(parameter, true), value.value()));
        }
      }
    }
    return points;
  }

  /** Resolves and converts the value as injection would, and throws if that fails. */
  @Nullable Object resolve() {
    return beans.resolveDependency(target, bean);
  }

  @Override
  public String toString() {
    return "@Value(\"" + expression + "\")";
  }
}
