package dev.muster.spring.config;

import dev.muster.client.internal.framework.SimilarKeys;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.env.MapPropertySource;

/** Records every key that the application or a trial has looked up, to find the unread ones. */
final class Lookups {
  /** An application may build keys from its requests. Beyond this many, no key counts as unread. */
  private static final int KEYS_MAX = 20_000;

  private static final int INSPECTIONS_PER_KEY = 50;

  /** The keys as their readers spell them, each with its inspections since the last change. */
  private final Map<String, AtomicInteger> keys = new ConcurrentHashMap<>();

  /** The keys that were looked up in their canonical form, which matches every spelling. */
  private final Set<ConfigurationPropertyName> relaxed = new HashSet<>();

  private final Set<ConfigurationPropertyName> objects = ConcurrentHashMap.newKeySet();
  private final Runnable onFirstRead;
  private List<ConfigurationPropertyName> unread = List.of();

  /** Takes the action to run when the application looks up a key that was found unread. */
  Lookups(Runnable onFirstRead) {
    this.onFirstRead = onFirstRead;
  }

  /** Returns an empty property source that records its lookups here. */
  MapPropertySource asSource() {
    return new MapPropertySource(KeyReaders.SOURCE_NAME, Map.of()) {
      @Override
      public @Nullable Object getProperty(String key) {
        record(key);
        return null;
      }
    };
  }

  void record(String key) {
    if (!keys.containsKey(key) && keys.size() < KEYS_MAX && add(key)) {
      onFirstRead.run();
    }
  }

  /** Adds a key, and returns whether that may change the result of {@link #findUnread}. */
  private synchronized boolean add(String key) {
    keys.putIfAbsent(key, new AtomicInteger());
    ConfigurationPropertyName name = nameOf(key);
    if (ConfigurationPropertyName.isValid(key)) {
      relaxed.add(name);
    }
    return keys.size() == KEYS_MAX || unread.stream().anyMatch(each -> Change.isWithin(name, each));
  }

  /** Records that a name is bound to a class with fixed properties, and not to a map or list. */
  void recordObject(ConfigurationPropertyName name) {
    objects.add(name);
  }

  boolean isObject(ConfigurationPropertyName name) {
    return objects.contains(name);
  }

  /** Returns whether a reader depends on this very spelling, as {@code ${shop.poolSize}} does. */
  boolean isReadLiterally(@Nullable String key) {
    return key != null && keys.containsKey(key) && !ConfigurationPropertyName.isValid(key);
  }

  /** Returns true for the first lookups of a key after each change, which may walk the stack. */
  boolean tryInspect(String key) {
    AtomicInteger count = keys.get(key);
    return count != null
        && count.get() < INSPECTIONS_PER_KEY
        && count.getAndIncrement() < INSPECTIONS_PER_KEY;
  }

  void resetInspections() {
    keys.values().forEach(count -> count.set(0));
  }

  /** Returns the candidates that nothing has read, each with a similar key or an empty string. */
  Map<String, String> findUnread(Collection<String> candidates) {
    List<String> found;
    synchronized (this) {
      found = candidates.stream().filter(key -> keys.size() < KEYS_MAX && !isRead(key)).toList();
      unread = found.stream().map(Lookups::nameOf).toList();
    }
    return SimilarKeys.suggest(found, keys.keySet());
  }

  /** The lookup of a map or list covers its members. An object looks up each of its properties. */
  private boolean isRead(String key) {
    ConfigurationPropertyName name = nameOf(key);
    if (keys.containsKey(key) || relaxed.contains(name)) {
      return true;
    }
    while (!name.isEmpty() && !relaxed.contains(name)) {
      name = name.getParent();
    }
    return !name.isEmpty() && !isObject(name);
  }

  private static ConfigurationPropertyName nameOf(String key) {
    return ConfigurationPropertyName.adapt(key, '.');
  }
}
