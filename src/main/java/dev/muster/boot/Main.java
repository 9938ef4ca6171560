package dev.muster.boot;

import dev.muster.boot.nativeimage.Launcher;
import dev.muster.boot.nativeimage.StartupPages;
import dev.muster.cli.Cli;
import io.quarkus.runtime.ImageMode;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.annotations.QuarkusMain;
import java.security.Security;

/** The entry point of the server and the command line. */
@QuarkusMain
public final class Main {
  private Main() {}

  /** Runs a command or, without arguments, a node. */
  public static void main(String... arguments) {
    String[] command = ImageMode.current().isNativeImage() ? Launcher.launch(arguments) : arguments;
    if (command.length == 0) {
      serve();
    } else {
      System.exit(Cli.run(Main::serve, command));
    }
  }

  /** The libraries read these properties once, so they are set before Quarkus starts. */
  private static void serve() {
    // RequestGate and StrictRequests explain malformed requests. Vert.x would send an empty 400.
    System.setProperty("vertx.disableURIValidation", "true");
    System.setProperty("io.netty.bootstrap.extensions", "serviceload");
    // JGroups' SLF4J adapter formats trace messages even if they are disabled.
    System.setProperty("jgroups.use.jdk_logger", "true");
    // Members and checked instances move, so cache DNS results briefly and failures not at all.
    Security.setProperty("networkaddress.cache.negative.ttl", "0");
    Security.setProperty("networkaddress.cache.ttl", "5");
    if (ImageMode.current().isNativeImage()) {
      StartupPages.releaseSoon();
    }
    Quarkus.run(null, StartFailures::exit);
  }
}
