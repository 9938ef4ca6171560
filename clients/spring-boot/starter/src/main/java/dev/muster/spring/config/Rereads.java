package dev.muster.spring.config;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Finds the classes that look a key up again after it has changed, and so follow its changes. It
 * inspects the stack only while a key needs a restart, and only for a limited number of reads.
 */
final class Rereads {
  private static final int INSPECTIONS_MAX = 10_000;

  private record Reread(String className, ConfigurationPropertyName name) {}

  private final Set<Reread> seen = ConcurrentHashMap.newKeySet();
  private final AtomicInteger inspectionsLeft = new AtomicInteger();
  private volatile Set<Reread> awaited = Set.of();
  private volatile Set<ConfigurationPropertyName> names = Set.of();
  private final Runnable listener;

  Rereads(Runnable listener) {
    this.listener = listener;
  }

  /** Replaces the names to wait for, each with the classes that hold its old value. */
  void await(Map<ConfigurationPropertyName, Set<String>> holders) {
    Set<Reread> all = new HashSet<>();
    holders.forEach((name, classes) -> classes.forEach(each -> all.add(new Reread(each, name))));
    awaited = all;
    names = Set.copyOf(holders.keySet());
    inspectionsLeft.set(all.isEmpty() ? 0 : INSPECTIONS_MAX);
  }

  /** Records a lookup that is not part of the creation of a bean. */
  void record(String key) {
    if (inspectionsLeft.get() <= 0) {
      return;
    }
    inspectionsLeft.decrementAndGet();
    ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
    if (names.contains(name)) {
      StackWalker.getInstance()
          .forEach(frame -> {
            Reread read = new Reread(frame.getClassName(), name);
            if (awaited.contains(read) && seen.add(read)) {
              listener.run();
            }
          });
    }
  }

  boolean follows(String className, ConfigurationPropertyName name) {
    return seen.contains(new Reread(className, name));
  }
}
