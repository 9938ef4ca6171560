package dev.muster.spring.config;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.context.scope.ScopeCache;
import org.springframework.cloud.context.scope.refresh.RefreshScope;

/**
 * The cache of Spring Cloud's refresh scope. It can replace chosen beans, and lets callers use the
 * old ones until all new ones have been created.
 */
final class RefreshScopeBeans implements BeanPostProcessor, ScopeCache {
  private static final Log LOG = LogFactory.getLog(RefreshScopeBeans.class);

  /** The entries that only the replacing thread sees. */
  private record Replacement(Thread thread, List<String> names, Map<String, Object> entries) {}

  private final Map<String, Object> entries = new ConcurrentHashMap<>();
  private volatile @Nullable RefreshScope scope;
  private volatile @Nullable Replacement replacement;

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (bean instanceof RefreshScope created && scope == null) {
      created.setScopeCache(this);
      scope = created;
    }
    return bean;
  }

  boolean contains(String name) {
    return entries.containsKey(name);
  }

  /**
   * Creates the beans again and destroys the old ones. If one cannot be created, this destroys the
   * new ones instead and throws.
   */
  void replace(BeanFactory beans, List<String> names) {
    RefreshScope owner = scope;
    if (owner == null) {
      return;
    }
    Map<String, Object> staged = new HashMap<>();
    replacement = new Replacement(Thread.currentThread(), names, staged);
    try {
      names.forEach(beans::getBean);
      for (String name : List.copyOf(staged.keySet())) {
        staged.compute(name, entries::put);
      }
    } finally {
      try {
        owner.destroy(); // Destroys what clear() returns, once the calls to it have ended.
      } catch (RuntimeException e) {
        LOG.warn("Cannot destroy a bean of the refresh scope", e);
      } finally {
        replacement = null;
      }
    }
  }

  private @Nullable Replacement ownReplacement() {
    Replacement current = replacement;
    return current != null && current.thread == Thread.currentThread() ? current : null;
  }

  private Map<String, Object> entriesFor(String name) {
    Replacement own = ownReplacement();
    return own != null && own.names.contains(name) ? own.entries : entries;
  }

  @Override
  public @Nullable Object get(String name) {
    return entriesFor(name).get(name);
  }

  @Override
  public Object put(String name, Object value) {
    return entriesFor(name).computeIfAbsent(name, absent -> value);
  }

  @Override
  public @Nullable Object remove(String name) {
    return entriesFor(name).remove(name);
  }

  @Override
  public Collection<Object> clear() {
    Replacement own = ownReplacement();
    Map<String, Object> cleared = own == null ? entries : own.entries;
    if (own != null) {
      replacement = null; // Destroy methods must see the beans in use.
    }
    return List.copyOf(cleared.keySet()).stream()
        .flatMap(name -> Stream.ofNullable(cleared.remove(name)))
        .toList();
  }
}
