package dev.muster.spring.config;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Records which keys each bean reads while it is created, and which keys the rest of startup reads.
 * These readers keep the values, so a change does not reach them unless they are refreshed. Other
 * reads are not recorded, because they are repeated with the new value.
 */
final class KeyReaders implements InstantiationAwareBeanPostProcessor {
  /** The name of the reader for conditions, logging and other parts of startup. */
  private static final String STARTUP = "";

  private final Map<String, Reader> readers = new ConcurrentHashMap<>();

  /** The beans that each thread began to create, latest first. Finished ones are removed lazily. */
  @SuppressWarnings("ThreadLocalUsage") // A JVM can run several applications.
  private final ThreadLocal<Deque<String>> creating = ThreadLocal.withInitial(ArrayDeque::new);

  private volatile @Nullable Thread startingThread = Thread.currentThread();
  private volatile Predicate<String> isInCreation = bean -> false;

  /** A bean, or startup, with the version whose values it holds. */
  static final class Reader {
    final String bean;
    private final Set<ConfigurationPropertyName> names = ConcurrentHashMap.newKeySet();
    volatile Version version;

    /** Whether a rebind has missed a key, so that later ones do not make the bean current. */
    boolean isBehind;

    private Reader(String bean, Version version) {
      this.bean = bean;
      this.version = version;
    }

    /** A map, list or object is looked up by its own name first, which covers its members. */
    boolean hasRead(ConfigurationPropertyName name) {
      return !name.isEmpty() && (names.contains(name) || hasRead(name.getParent()));
    }
  }

  void observe(ConfigurableListableBeanFactory beans) {
    isInCreation = beans::isCurrentlyInCreation;
    beans.addBeanPostProcessor(this);
  }

  void endStartup() {
    startingThread = null;
  }

  @Override
  public @Nullable Object postProcessBeforeInstantiation(Class<?> type, String bean) {
    beansInCreation().push(bean);
    return null;
  }

  private Deque<String> beansInCreation() {
    Deque<String> beans = creating.get();
    while (!beans.isEmpty() && !isInCreation.test(beans.getFirst())) {
      beans.pop();
    }
    return beans;
  }

  void record(String key, Version version) {
    Deque<String> beans = beansInCreation();
    if (!beans.isEmpty() || Thread.currentThread() == startingThread) {
      readers
          .computeIfAbsent(
              beans.isEmpty() ? STARTUP : beans.getFirst(), bean -> new Reader(bean, version))
          .names
          .add(ConfigurationPropertyName.adapt(key, '.'));
    }
  }

  Collection<Reader> all() {
    return readers.values();
  }
}
