package dev.muster.spring.config;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/** Serves the current version. One thread can try another version without affecting the others. */
final class MusterPropertySource extends EnumerablePropertySource<Version>
    implements OriginLookup<String> {
  static final String NAME = "muster";

  @SuppressWarnings("ThreadLocalUsage") // A JVM can run several applications.
  private final ThreadLocal<Version> trial = new ThreadLocal<>();

  private volatile Version current;

  MusterPropertySource(Version initial) {
    super(NAME, initial);
    current = initial;
  }

  @Override
  public Version getSource() {
    Version tried = trial.get();
    return tried == null ? current : tried;
  }

  void set(Version version) {
    current = version;
  }

  /** Runs the action while only the calling thread sees another version. */
  <T> T with(Version version, Supplier<T> action) {
    trial.set(version);
    try {
      return action.get();
    } finally {
      trial.remove();
    }
  }

  @Override
  public String[] getPropertyNames() {
    return getSource().keys().toArray(String[]::new);
  }

  @Override
  public boolean containsProperty(String key) {
    return getSource().sourceOf(key) != null;
  }

  @Override
  public @Nullable Object getProperty(String key) {
    PropertySource<?> document = getSource().sourceOf(key);
    return document == null ? null : document.getProperty(key);
  }

  @Override
  public @Nullable Origin getOrigin(String key) {
    PropertySource<?> document = getSource().sourceOf(key);
    return document == null ? null : new PropertySourceOrigin(document, key);
  }
}
