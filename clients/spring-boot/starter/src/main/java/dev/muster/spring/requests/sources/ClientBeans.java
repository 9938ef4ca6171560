package dev.muster.spring.requests.sources;

import org.springframework.aop.scope.ScopedProxyUtils;

/** The rules for beans that are HTTP clients or their builders. */
final class ClientBeans {
  private ClientBeans() {}

  /** Returns the name that the application has declared, also for a bean in the refresh scope. */
  static String declaredName(String beanName) {
    return ScopedProxyUtils.isScopedTarget(beanName)
        ? ScopedProxyUtils.getOriginalBeanName(beanName)
        : beanName;
  }

  /** Returns false for a mock or the application's own implementation, which a copy would lose. */
  static boolean isSpringsOwn(Object bean) {
    return bean.getClass().getName().startsWith("org.springframework.web.")
        && bean.getClass().getSimpleName().startsWith("Default");
  }
}
