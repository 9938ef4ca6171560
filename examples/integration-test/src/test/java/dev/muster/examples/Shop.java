package dev.muster.examples;

import static io.restassured.RestAssured.given;

import io.restassured.specification.RequestSpecification;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.condition.OS;

/** The processes that {@code examples/start} or {@code examples/fleet} runs, on free ports. */
final class Shop implements AutoCloseable {
  static final Path ROOT = Path.of("../..");

  private final int serverPort;
  private final int cartPort;
  private final int storefrontPort;
  private final int kioskPort;
  private final Process script;
  private final StringBuilder output = new StringBuilder();

  /** Returns when all instances have registered. The script enforces the timeout. */
  Shop(String command) throws IOException {
    try (ServerSocket server = freePort();
        ServerSocket cart = freePort();
        ServerSocket storefront = freePort();
        ServerSocket kiosk = freePort()) {
      serverPort = server.getLocalPort();
      cartPort = cart.getLocalPort();
      storefrontPort = storefront.getLocalPort();
      kioskPort = kiosk.getLocalPort();
    }
    ProcessBuilder builder =
        new ProcessBuilder(ROOT.resolve(command).toString(), "--no-build")
            .redirectErrorStream(true);
    if (OS.LINUX.isCurrentOs()) {
      // In CI, this JVM is a background job, whose children would ignore SIGINT.
      builder.command().addAll(0, List.of("env", "--default-signal=INT"));
    }
    builder.environment().put("SERVER_PORT", Integer.toString(serverPort));
    builder.environment().put("CART_PORT", Integer.toString(cartPort));
    builder.environment().put("STOREFRONT_PORT", Integer.toString(storefrontPort));
    builder.environment().put("KIOSK_PORT", Integer.toString(kioskPort));
    builder.environment().put("MUSTER_OUTBOUND_ALLOW", "127.0.0.1/32");
    builder.environment().put("MUSTER_REGISTRATION_DRAIN_TIMEOUT_SECONDS", "60");
    script = builder.start();
    BufferedReader lines = script.inputReader();
    while (output.indexOf("Ready.") < 0) {
      String line = lines.readLine();
      if (line == null) {
        throw new IOException(command + " failed:\n" + output);
      }
      output.append(line).append('\n');
    }
  }

  /** Stays below the ephemeral range, where another socket could take the port before its use. */
  static ServerSocket freePort() throws IOException {
    for (int port = 12_000; port < 15_000; port++) {
      try {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
      } catch (BindException taken) {
        // Try the next port.
      }
    }
    throw new IOException("No port is free");
  }

  RequestSpecification muster() {
    return muster("shop");
  }

  RequestSpecification muster(String namespace) {
    return at(serverPort).basePath("/api/v1/namespaces/" + namespace);
  }

  /** Starts another kiosk under an application's name. It does not register. */
  Process startKiosk(String application, int port) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx256m",
            "-XX:TieredStopAtLevel=1",
            "-DMUSTER_URL=http://127.0.0.1:" + serverPort,
            "-Dspring.application.name=" + application,
            "-Dserver.address=127.0.0.1",
            "-Dserver.port=" + port,
            "-Dspring.cloud.inetutils.ignored-interfaces=.*",
            "-Deureka.client.register-with-eureka=false",
            "-jar",
            ROOT.resolve("examples/kiosk/target/kiosk.jar").toString())
        .redirectErrorStream(true)
        .redirectOutput(Path.of(printedAfter("Logs: "), application + ".log").toFile())
        .start();
  }

  RequestSpecification cart() {
    return at(cartPort);
  }

  RequestSpecification storefront() {
    return at(storefrontPort);
  }

  RequestSpecification kiosk() {
    return at(kioskPort);
  }

  /** Addresses a catalog instance by the port that it registered. */
  RequestSpecification catalog(String id) {
    return at(muster().get("/services/catalog/instances/" + id).jsonPath().getInt("port"));
  }

  static RequestSpecification at(int port) {
    return given().baseUri("http://127.0.0.1").port(port);
  }

  ProcessHandle process(String id) {
    return ProcessHandle.of(Long.parseLong(printedAfter("Started " + id + ", pid "))).orElseThrow();
  }

  String log(String id) throws IOException {
    return Files.readString(Path.of(printedAfter("Logs: "), id + ".log"));
  }

  private String printedAfter(String prefix) {
    return output
        .toString()
        .lines()
        .filter(line -> line.startsWith(prefix))
        .findFirst()
        .orElseThrow()
        .substring(prefix.length());
  }

  /** Interrupts all processes, as Ctrl-C does, and returns those that the script leaves behind. */
  List<ProcessHandle> stop() throws IOException, InterruptedException {
    List<ProcessHandle> started = script.descendants().toList();
    var kill = new ProcessBuilder("kill", "-INT", Long.toString(script.pid()));
    started.forEach(process -> kill.command().add(Long.toString(process.pid())));
    kill.start().waitFor();
    script.waitFor(2, TimeUnit.MINUTES);
    return started.stream().filter(ProcessHandle::isAlive).toList();
  }

  @Override
  public void close() {
    script.descendants().forEach(ProcessHandle::destroyForcibly);
    script.destroyForcibly().onExit().join();
  }
}
