import dev.muster.client.EffectiveConfig;
import dev.muster.client.EffectiveQuery;
import dev.muster.client.Instance;
import dev.muster.client.Muster;
import dev.muster.client.MusterBuilder;
import java.io.IOException;
import java.net.URI;
import java.util.List;

/**
 * An application that registers itself and prints each greeting that it is configured with. It runs
 * until its input is closed. Arguments: NAME ZONE SERVER...
 */
public final class Greeter {
  private Greeter() {}

  public static void main(String[] args) throws IOException {
    MusterBuilder builder =
        Muster.builder().namespace("shop").clientName(args[0]).label("zone", args[1]);
    List.of(args).subList(2, args.length).forEach(server -> builder.server(URI.create(server)));
    try (Muster muster = builder.build()) {
      muster.register("greeter", Instance.of(args[0], "127.0.0.1", 8080));
      muster.watchEffective(EffectiveQuery.ofApp("greeter"), Greeter::print);
      System.in.readAllBytes();
    }
  }

  private static void print(EffectiveConfig config) {
    EffectiveConfig.Property greeting = config.properties().get("greeting");
    System.out.println(greeting.value() + (greeting.layer().isCanary() ? " (canary)" : ""));
  }
}
