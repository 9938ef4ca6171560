package dev.muster.boot;

import dev.muster.cli.Cli;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.channels.spi.SelectorProvider;

/**
 * The entry point of {@code jvm/command}, which runs a command without Quarkus.
 *
 * <p>The JDK searches every jar on the class path for its service providers, and opening the
 * server's 240 jars would take a quarter of a command's time. The JVM therefore starts with only
 * the jars that every command needs. The others are appended after those searches, and are opened
 * only if a command uses them.
 */
public final class CommandMain {
  private CommandMain() {}

  /** Runs any command but {@code server}. */
  public static void main(String... arguments) throws IOException, ReflectiveOperationException {
    completeClassPath();
    System.exit(
        Cli.run(
            () -> {
              throw new IllegalStateException("Start the server with bin/muster.");
            },
            arguments));
  }

  /** Appends the jar in the property {@code cli.jar}, whose manifest names all the others. */
  public static void completeClassPath() throws IOException, ReflectiveOperationException {
    // As under Quarkus's runner, so that the libraries' log stays out of a command's output.
    System.setProperty("java.util.logging.manager", "org.jboss.logmanager.LogManager");
    searchForProviders();

    // Instrumentation.appendToSystemClassLoaderSearch specifies this method, but needs an agent.
    ClassLoader loader = ClassLoader.getSystemClassLoader();
    Method append =
        loader.getClass().getDeclaredMethod("appendToClassPathForInstrumentation", String.class);
    append.setAccessible(true);
    append.invoke(loader, System.getProperty("cli.jar"));
  }

  /** Makes the JDK search for the providers that a request needs. It remembers the results. */
  private static void searchForProviders() throws IOException {
    SelectorProvider.provider();
    var unusedHandler = URI.create("http://localhost").toURL();
    // This class creates one of the JDK's own loggers. Any other logger would start the log
    // manager.
    var unusedLogger = ObjectInputFilter.Config.getSerialFilter();
    try {
      var unusedResolver = InetAddress.getByName("localhost");
    } catch (UnknownHostException e) {
      // The search has taken place.
    }
  }
}
