package dev.muster.spring.internal.aot;

import java.util.function.BiConsumer;
import org.springframework.aop.scope.ScopedProxyFactoryBean;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.scope.GenericScope.LockedScopedProxyFactoryBean;
import org.springframework.cloud.context.scope.refresh.RefreshScope;

/**
 * Gets {@code @RefreshScope} beans through AOT processing. Their proxies hold a lock during each
 * call, so that a refresh destroys no bean that is in use. Spring Cloud puts the scope object into
 * their definitions for that, and no code can be generated for it. The build therefore gets plain
 * scoped proxies, and each start turns them back.
 */
final class RefreshScopeProxies {
  private RefreshScopeProxies() {}

  static void unlock(ConfigurableListableBeanFactory beans) {
    forEach(
        beans,
        (target, proxy) -> {
          proxy.setBeanClass(ScopedProxyFactoryBean.class);
          proxy.getConstructorArgumentValues().clear();
        });
  }

  static void lock(ConfigurableListableBeanFactory beans) {
    forEach(
        beans,
        (target, proxy) ->
            proxy.setInstanceSupplier(() -> {
              var factory = new LockedScopedProxyFactoryBean<>(beans.getBean(RefreshScope.class));
              factory.setTargetBeanName(target);
              factory.setBeanFactory(beans);
              return factory;
            }));
  }

  /** Passes the name of each proxied bean of the refresh scope, and the definition of its proxy. */
  private static void forEach(
      ConfigurableListableBeanFactory beans, BiConsumer<String, RootBeanDefinition> action) {
    for (String name : beans.getBeanDefinitionNames()) {
      if (ScopedProxyUtils.isScopedTarget(name)
          && RefreshAutoConfiguration.REFRESH_SCOPE_NAME.equals(
              beans.getBeanDefinition(name).getScope())
          && beans.getBeanDefinition(ScopedProxyUtils.getOriginalBeanName(name))
              instanceof RootBeanDefinition proxy) {
        action.accept(name, proxy);
      }
    }
  }
}
