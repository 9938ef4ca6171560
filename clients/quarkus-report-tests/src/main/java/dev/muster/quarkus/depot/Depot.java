package dev.muster.quarkus.depot;

import io.quarkus.arc.properties.IfBuildProperty;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.logging.Logger;

/** Shows what the application does, as lines of the form name=value. */
@Path("/")
public class Depot {
  /** A list of objects, which the packaged configuration has too. */
  @ConfigMapping(prefix = "fleet")
  public interface Fleet {
    /** The trucks. */
    List<Truck> trucks();

    /** One element, with a default. */
    interface Truck {
      /** Its name. */
      String name();

      /** Its number of seats. */
      @WithDefault("2")
      int seats();
    }
  }

  /** Is created only after its key has been read very often. */
  @ApplicationScoped
  static class Late {
    private String busy = "";

    @PostConstruct
    void create() {
      busy = ConfigProvider.getConfig().getValue("busy", String.class);
    }

    String busy() {
      return busy;
    }
  }

  /** Exists only if the build had the key. */
  @IfBuildProperty(name = "beta", stringValue = "true")
  @Singleton
  static class Beta {}

  @Inject Libraries libraries;
  @Inject Calls calls;
  @Inject Lookups lookups;
  @Inject Fleet fleet;
  @Inject Late late;
  @Inject Instance<Beta> beta;

  @Inject
  @ConfigProperty(name = "admins")
  Provider<Optional<List<String>>> admins;

  @Inject
  @ConfigProperty(name = "busy")
  Supplier<String> busy;

  @GET
  @Path("behavior")
  public String behavior() throws SQLException {
    Map<String, Object> values = new TreeMap<>(libraries.behavior());
    values.putAll(calls.behavior());
    values.putAll(lookups.behavior());
    values.put("admins", admins.get().orElse(List.of()));
    values.put(
        "trucks", fleet.trucks().stream().map(truck -> truck.name() + truck.seats()).toList());
    values.put("debug", Logger.getLogger("com.acme.Till").isDebugEnabled());
    values.put("warn", Logger.getLogger("other").isEnabled(Logger.Level.WARN));
    values.put("beta", beta.isResolvable());
    values.put("traffic", Stream.generate(busy).limit(300).filter(String::isEmpty).count());
    values.put("busy", late.busy());
    return values.entrySet().stream().map(Object::toString).collect(Collectors.joining("\n"));
  }

  @GET
  @Path("lookup/{key}")
  public String lookup(String key) {
    return ConfigProvider.getConfig().getValue(key, String.class);
  }

  @GET
  @Path("echo/{text}")
  public String echo(String text) {
    return text;
  }
}
