package dev.muster.quarkus.config;

import io.quarkus.arc.Arc;
import io.quarkus.arc.InjectableBean;
import io.quarkus.arc.impl.ArcContainerImpl;
import io.smallrye.config.ConfigMappings.ConfigClass;
import io.smallrye.config.ConfigValue;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.inject.ConfigProperties;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Finds config injection points by reflection on the beans that survived unused-bean removal. ArC
 * does not retain {@code Bean.getInjectionPoints()}, but it starts during static initialization, so
 * its beans are known before the runtime config is built. A native image runs the scan in its
 * build, and therefore needs no registrations for reflection.
 */
final class BeanScanner {
  private static final Logger LOG = System.getLogger(BeanScanner.class.getName());
  private static final Set<Type> LAZY = Set.of(Provider.class, Instance.class, Supplier.class);
  private static final Set<Type> UNCONVERTED =
      Set.of(ConfigValue.class, org.eclipse.microprofile.config.ConfigValue.class);

  private final Set<InjectionPoints.Property> properties = new HashSet<>();
  private final Set<ConfigClass> configClasses = new HashSet<>();

  private BeanScanner() {}

  static InjectionPoints scan() {
    if (!(Arc.container() instanceof ArcContainerImpl container)) {
      return InjectionPoints.NONE;
    }
    BeanScanner scanner = new BeanScanner();
    container.getBeans().forEach(scanner::scanBean);
    container.getInterceptors().forEach(scanner::scanBean);
    container.getDecorators().forEach(scanner::scanBean);
    return new InjectionPoints(scanner.properties, scanner.configClasses);
  }

  private void scanBean(InjectableBean<?> bean) {
    try {
      switch (bean.getKind()) {
        case CLASS, INTERCEPTOR, DECORATOR -> scanClass(bean.getBeanClass());
        case PRODUCER_METHOD ->
            Arrays.stream(bean.getBeanClass().getDeclaredMethods())
                .filter(method -> bean.getTypes().contains(method.getGenericReturnType()))
                .forEach(this::scanParameters);
        default -> {}
      }
    } catch (LinkageError | TypeNotPresentException e) {
      // A library bean may refer to an optional dependency.
      LOG.log(Level.DEBUG, "Cannot inspect " + bean.getBeanClass(), e);
    }
  }

  private void scanClass(Class<?> beanClass) {
    Arrays.stream(beanClass.getDeclaredConstructors()).forEach(this::scanParameters);
    for (Class<?> type = beanClass; type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if ((field.getModifiers() & (Modifier.STATIC | Modifier.FINAL)) == 0) {
          add(field, field.getGenericType(), type, field.getName());
        }
      }
      // Initializers, observers and disposers. Skip producers: ArC may have removed them as unused.
      Arrays.stream(type.getDeclaredMethods())
          .filter(method ->
              method.getReturnType() == void.class || method.isAnnotationPresent(Inject.class))
          .forEach(this::scanParameters);
    }
  }

  private void scanParameters(Executable executable) {
    if (!executable.isSynthetic()) { // Bridge methods have the annotations, but erased types.
      for (Parameter parameter : executable.getParameters()) {
        add(
            parameter,
            parameter.getParameterizedType(),
            executable.getDeclaringClass(),
            parameter.getName());
      }
    }
  }

  private void add(AnnotatedElement element, Type declared, Class<?> owner, String memberName) {
    Type type = declared;
    while (type instanceof ParameterizedType wrapper && LAZY.contains(wrapper.getRawType())) {
      type = wrapper.getActualTypeArguments()[0];
    }
    ConfigProperty property = element.getAnnotation(ConfigProperty.class);
    if (property != null && !UNCONVERTED.contains(type)) {
      String name =
          property.name().isBlank() ? owner.getCanonicalName() + "." + memberName : property.name();
      String defaultValue =
          property.defaultValue().equals(ConfigProperty.UNCONFIGURED_VALUE)
              ? null
              : property.defaultValue();
      properties.add(new InjectionPoints.Property(name, type, defaultValue, type != declared));
    }
    ConfigProperties group = element.getAnnotation(ConfigProperties.class);
    if (group != null && type instanceof Class<?> configClass) {
      configClasses.add(
          group.prefix().equals(ConfigProperties.UNCONFIGURED_PREFIX)
              ? ConfigClass.configClass(configClass)
              : ConfigClass.configClass(configClass, group.prefix()));
    }
  }
}
