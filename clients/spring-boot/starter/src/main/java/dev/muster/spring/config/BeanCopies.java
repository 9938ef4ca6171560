package dev.muster.spring.config;

import java.util.Objects;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;

/** Creates copies of beans that the application never sees. */
final class BeanCopies {
  private BeanCopies() {}

  /**
   * Creates and initializes a bean as startup would, destroys it, and returns it without its proxy.
   * Throws if the bean's constructor, binding, validation or initialization fails.
   */
  static Object create(ConfigurableListableBeanFactory beans, String name) {
    RootBeanDefinition definition =
        ((RootBeanDefinition) beans.getMergedBeanDefinition(name)).cloneBeanDefinition();
    definition.setScope(BeanDefinition.SCOPE_SINGLETON);
    DefaultListableBeanFactory child = new DefaultListableBeanFactory(beans);
    child.copyConfigurationFrom(beans);
    child.addEmbeddedValueResolver(beans::resolveEmbeddedValue);
    child.registerBeanDefinition(name, definition);
    try {
      return withoutProxy(child.getBean(name));
    } finally {
      child.destroySingletons();
    }
  }

  static Object withoutProxy(Object bean) {
    return Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(bean), bean);
  }
}
