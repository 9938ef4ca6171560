import dev.muster.client.EffectiveConfig;
import dev.muster.client.EffectiveQuery;
import dev.muster.client.Health;
import dev.muster.client.Instance;
import dev.muster.client.Muster;
import dev.muster.client.MusterBuilder;
import dev.muster.client.Registration;
import dev.muster.client.Selection;
import dev.muster.client.ServiceInstances;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;

/**
 * Runs clients with default settings, and prints what each one sees as "ID KIND TEXT". A line on
 * standard input names a value that makes them unhealthy from then on. Between the lines "hold" and
 * "release", an unhealthy client does not recover.
 *
 * <p>This file is a resource because ReleasedApplication compiles it against the released client.
 */
public final class Application {
  private final String id;
  private final Registration registration;
  private String value = "";
  private String harmfulValue;
  private boolean holdsFailure;
  private boolean isFailing;

  private Application(Muster muster, String name, String id) {
    this.id = id;
    registration = muster.register(name, Instance.of(id, "127.0.0.1", 80));
    muster.watch(name, Selection.all(), this::printInstances);
    muster.watchEffective(EffectiveQuery.ofApp(name), this::apply);
  }

  /** Takes the namespace, the application, a token, and lists of servers and of instance ids. */
  public static void main(String[] args) {
    MusterBuilder builder = Muster.builder().namespace(args[0]).token(args[2]);
    for (String server : args[3].split(",")) {
      builder.server(URI.create(server));
    }
    List<Application> clients = new ArrayList<>();
    for (String id : args[4].split(",")) {
      clients.add(new Application(builder.build(), args[1], id));
    }
    new Scanner(System.in, StandardCharsets.UTF_8)
        .forEachRemaining(line -> clients.forEach(client -> client.execute(line)));
  }

  private void printInstances(ServiceInstances service) {
    List<Health> health = service.instances().stream().map(at -> at.standing().health()).toList();
    System.out.println(id + " instances " + health);
  }

  private synchronized void apply(EffectiveConfig config) {
    EffectiveConfig.Property property = config.properties().get("value");
    value = property == null ? "missing" : property.value();
    boolean isCanary = property != null && property.layer().isCanary();
    System.out.println(id + " value " + value + (isCanary ? " (canary)" : ""));
    reportHealth();
  }

  private synchronized void execute(String line) {
    switch (line) {
      case "hold" -> holdsFailure = true;
      case "release" -> holdsFailure = false;
      default -> harmfulValue = line;
    }
    reportHealth();
  }

  private void reportHealth() {
    isFailing = value.equals(harmfulValue) || (isFailing && holdsFailure);
    registration.report(isFailing ? Health.CRITICAL : Health.PASSING, "");
  }
}
