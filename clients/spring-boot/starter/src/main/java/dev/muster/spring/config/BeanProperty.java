package dev.muster.spring.config;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/** A property as Spring Boot's binder sees it, which includes package-private accessors. */
record BeanProperty(String name, @Nullable Method getter, List<Method> setters) {
  private static final Pattern ACCESSOR = Pattern.compile("^(get|is|set)(?=.)");

  /** Returns the properties of a class, sorted by name. */
  static List<BeanProperty> of(Class<?> type) {
    Map<String, List<Method>> accessors =
        Stream.of(
                ReflectionUtils.getUniqueDeclaredMethods(
                    type, ReflectionUtils.USER_DECLARED_METHODS))
            .filter(BeanProperty::isAccessor)
            .collect(
                Collectors.groupingBy(
                    method ->
                        StringUtils.uncapitalize(
                            ACCESSOR.matcher(method.getName()).replaceFirst("")),
                    TreeMap::new,
                    Collectors.toList()));
    List<BeanProperty> properties = new ArrayList<>();
    accessors.forEach((name, methods) ->
        properties.add(
            new BeanProperty(
                name,
                methods.stream()
                    .filter(method -> method.getParameterCount() == 0)
                    .findFirst()
                    .orElse(null),
                methods.stream().filter(method -> method.getParameterCount() == 1).toList())));
    return properties;
  }

  private static boolean isAccessor(Method method) {
    return (method.getModifiers() & (Modifier.PRIVATE | Modifier.PROTECTED | Modifier.STATIC)) == 0
        && ACCESSOR.matcher(method.getName()).find()
        && method.getParameterCount() == (method.getName().startsWith("set") ? 1 : 0);
  }

  static ConfigurationPropertyName nameOf(ConfigurationPropertyName prefix, String property) {
    return prefix.append(
        ConfigurationPropertyName.adapt(DataObjectPropertyName.toDashedForm(property), '.'));
  }

  /** Returns whether the binder fills objects of this class through their accessors. */
  static boolean isJavaBean(Class<?> type) {
    return !type.isRecord()
        && !type.getName().startsWith("java.")
        && !Map.class.isAssignableFrom(type)
        && !Collection.class.isAssignableFrom(type)
        && Stream.of(type.getDeclaredConstructors())
            .anyMatch(code -> code.getParameterCount() == 0);
  }

  /** Returns whether the field has the name of a property that can be bound. */
  static boolean isBacking(Field field) {
    return of(field.getDeclaringClass()).stream()
        .filter(property -> property.name.equalsIgnoreCase(field.getName()))
        .anyMatch(property ->
            !property.setters.isEmpty() || !BeanUtils.isSimpleValueType(field.getType()));
  }

  /** Returns null if the property has no getter. */
  @Nullable Object get(Object bean) {
    if (getter == null) {
      return null;
    }
    ReflectionUtils.makeAccessible(getter);
    return ReflectionUtils.invokeMethod(getter, bean);
  }

  /** Calls the setter that accepts the value, and returns false if there is none. */
  boolean set(Object bean, Object value) {
    for (Method setter : setters) {
      if (ClassUtils.isAssignableValue(setter.getParameterTypes()[0], value)) {
        ReflectionUtils.makeAccessible(setter);
        ReflectionUtils.invokeMethod(setter, bean, value);
        return true;
      }
    }
    return false;
  }
}
