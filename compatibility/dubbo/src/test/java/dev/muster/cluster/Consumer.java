package dev.muster.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;
import org.apache.dubbo.rpc.RpcException;

/**
 * Calls the greeter in a loop and writes the latest result to a file. Arguments: {@code FILE
 * REGISTRY MODE}.
 */
final class Consumer {
  /** The result when the registry lists no providers, as opposed to a failed call. */
  static final String NO_PROVIDERS = "no providers";

  private Consumer() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path file = Path.of(arguments[0]);
    String mode = arguments[2];
    ReferenceConfig<Greeter> reference = new ReferenceConfig<>();
    reference.setInterface(Greeter.class);
    reference.setCheck(false);
    reference.setParameters(
        Map.of(
            "migration.step", mode.equals("instance") ? "FORCE_APPLICATION" : "FORCE_INTERFACE"));
    DubboBootstrap.getInstance()
        .application(Provider.application("guests"))
        .registry(Provider.registry(arguments[1], mode))
        .reference(reference)
        .start();
    Greeter greeter = reference.get();
    while (true) {
      Files.writeString(file, greeting(greeter));
      Thread.sleep(200);
    }
  }

  private static String greeting(Greeter greeter) {
    try {
      return greeter.greet("Ada");
    } catch (RpcException e) {
      return e.getCode() == RpcException.FORBIDDEN_EXCEPTION ? NO_PROVIDERS : e.toString();
    }
  }
}
