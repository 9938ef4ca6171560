package dev.muster.quarkus.application;

import dev.muster.quarkus.config.ConfigChangeEvent;
import io.quarkus.arc.Unremovable;
import io.quarkus.arc.profile.UnlessBuildProfile;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.eclipse.microprofile.config.inject.ConfigProperties;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Injects configuration in each of the ways that validation must cover. */
@Singleton
public class Warehouse {
  @ConfigMapping(prefix = "pool")
  public interface Pool {
    @WithDefault("1")
    int size();

    Optional<List<Integer>> ports();

    Map<String, Replica> replicas();

    Map<String, String> tags();

    interface Replica {
      String host();

      int port();
    }
  }

  @ConfigProperties(prefix = "mail")
  public static class Mail {
    public int port = 25;
  }

  /** Created on first use. */
  @ApplicationScoped
  public static class Archive {
    @ConfigProperty(name = "archive.days", defaultValue = "1")
    int days;

    int days() {
      return days;
    }
  }

  @RequestScoped
  @Unremovable
  public static class Order {
    @ConfigProperty(name = "order.limit", defaultValue = "1")
    int limit;
  }

  public record Label(int width) {}

  final List<ConfigChangeEvent> events = new CopyOnWriteArrayList<>();

  @Inject Pool pool;
  @Inject @ConfigProperties Mail mail;

  @Inject
  @ConfigProperties(prefix = "relay")
  Mail relay;

  @ConfigProperty(name = "stock.hosts")
  Provider<List<String>> hosts;

  @ConfigProperty(name = "stock.hosts")
  Provider<String[]> hostArray;

  @ConfigProperty(name = "stock.limits")
  Provider<Map<String, Integer>> limits;

  @ConfigProperty(name = "stock.timeout")
  Supplier<Duration> timeout;

  @ConfigProperty(name = "stock.shelves")
  Optional<Set<Integer>> shelves;

  @ConfigProperty(name = "stock.never-set")
  Provider<String> neverSet;

  final int floors;

  Warehouse(@ConfigProperty(name = "stock.floors", defaultValue = "1") int floors) {
    this.floors = floors;
  }

  @Produces
  @Unremovable
  Label label(@ConfigProperty(name = "stock.label-width", defaultValue = "1") int width) {
    return new Label(width);
  }

  /** Not a bean in tests, so its key is not required. */
  @UnlessBuildProfile("test")
  @Produces
  StringBuilder unused(@ConfigProperty(name = "stock.unused") String text) {
    return new StringBuilder(text);
  }

  void changed(@Observes ConfigChangeEvent event) {
    events.add(event);
  }
}
