package dev.muster.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;
import org.apache.dubbo.rpc.RpcException;

/** A program that always wants to be greeted, and keeps the answer: {@code FILE REGISTRY MODE}. */
final class Consumer {
  /** The answer when the registry says that there are no providers, not just when none answers. */
  static final String NOBODY = "nobody";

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
      return e.getCode() == RpcException.FORBIDDEN_EXCEPTION ? NOBODY : e.toString();
    }
  }
}
