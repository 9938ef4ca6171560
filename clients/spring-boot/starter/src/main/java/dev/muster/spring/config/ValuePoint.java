package dev.muster.spring.config;

import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ReflectionUtils;

/** A field or parameter with {@code @Value}. */
record ValuePoint(DependencyDescriptor target, String expression) {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^:}$]+)");

  /** Returns the points in a bean's class and in its factory method. */
  static List<ValuePoint> of(ConfiguredBean bean) {
    List<ValuePoint> points = new ArrayList<>();
    ReflectionUtils.doWithFields(
        bean.type(),
        field -> {
          Value value = AnnotatedElementUtils.findMergedAnnotation(field, Value.class);
          if (value != null) {
            points.add(new ValuePoint(new DependencyDescriptor(field, true), value.value()));
          }
        });
    for (Executable executable : bean.creationCode().toList()) {
      for (int i = 0; i < executable.getParameterCount(); i++) {
        MethodParameter parameter = MethodParameter.forExecutable(executable, i);
        Value value = parameter.getParameterAnnotation(Value.class);
        if (value == null
            && executable instanceof Method method
            && method.getReturnType() == void.class) {
          value = method.getAnnotation(Value.class);
        }
        if (value != null) {
          points.add(new ValuePoint(new DependencyDescriptor(parameter, true), value.value()));
        }
      }
    }
    return points;
  }

  /** Returns the names in the expression's placeholders. */
  Stream<ConfigurationPropertyName> names() {
    return PLACEHOLDER
        .matcher(expression)
        .results()
        .map(key -> ConfigurationPropertyName.adapt(key.group(1), '.'));
  }

  /** Resolves and converts the value as injection would, and throws if that fails. */
  @Nullable Object resolve(ConfigurableListableBeanFactory beans) {
    return beans.resolveDependency(target, null);
  }

  @Override
  public String toString() {
    return "@Value(\"" + expression + "\")";
  }
}
