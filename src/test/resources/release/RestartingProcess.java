import dev.muster.client.ConfigApplier;
import dev.muster.client.EffectiveConfig;
import dev.muster.client.EffectiveQuery;
import dev.muster.client.EffectiveWatch;
import dev.muster.client.Instance;
import dev.muster.client.Muster;
import dev.muster.client.MusterBuilder;
import dev.muster.client.RestartHandler;
import dev.muster.client.RestartOptions;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Set;

/**
 * Reads the key "value" only at its start, and lets Muster restart it. It registers and becomes
 * ready once a byte arrives on standard input, and prints its events as "ID KIND TEXT".
 *
 * <p>This file is a resource because it is compiled against the released client.
 */
public final class RestartingProcess implements ConfigApplier, RestartHandler {
  private static final RestartOptions NO_DELAY =
      new RestartOptions(false, Duration.ZERO, Duration.ofSeconds(30));

  private final Muster muster;
  private final String name;
  private final String id;
  private volatile String startupValue;
  private volatile boolean isReady;

  private RestartingProcess(Muster muster, String name, String id) {
    this.muster = muster;
    this.name = name;
    this.id = id;
  }

  /** Takes the namespace, the application, a token, a list of servers, and an instance id. */
  public static void main(String[] args) throws IOException {
    MusterBuilder builder = Muster.builder().namespace(args[0]).token(args[2]);
    for (String server : args[3].split(",")) {
      builder.server(URI.create(server));
    }
    new RestartingProcess(builder.build(), args[1], args[4]).run();
  }

  private void run() throws IOException {
    Runtime.getRuntime().addShutdownHook(new Thread(muster::close));
    EffectiveWatch watch = muster.applyEffective(EffectiveQuery.ofApp(name), this);
    watch.ready().join();
    muster.allowRestarts(watch, NO_DELAY, this);

    System.in.read();
    muster.register(name, Instance.of(id, "127.0.0.1", 80));
    System.out.println(id + " traffic on");
    isReady = true;
    System.in.readAllBytes(); // Keeps the JVM alive.
  }

  @Override
  public Set<String> apply(EffectiveConfig config) {
    String value = config.properties().get("value").value();
    if (startupValue == null) {
      startupValue = value;
      System.out.println(id + " value " + value);
    }
    return value.equals(startupValue) ? Set.of() : Set.of("value");
  }

  @Override
  public boolean startsOnCanary() {
    return true;
  }

  @Override
  public boolean isReady() {
    return isReady;
  }

  @Override
  public void stopTraffic() {
    System.out.println(id + " traffic off");
    muster.drain(name, id, Duration.ZERO);
  }

  @Override
  public void resumeTraffic() {
    muster.undrain(name, id);
    System.out.println(id + " traffic on");
  }
}
