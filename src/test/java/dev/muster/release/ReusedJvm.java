package dev.muster.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.MusterProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * One process that runs the packaged server on one data directory after another. Most of a new
 * process's CPU time goes to loading and compiling classes, which this one does only once. See
 * {@link RestartingMain}.
 */
final class ReusedJvm implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = (int) MusterProcess.READY_WITHIN.toMillis();

  private final MusterProcess node;
  private final Socket control;
  private int outputStart;
  private boolean isServing;

  /** Starts a node's process, which serves nothing yet. The directory receives its launcher. */
  ReusedJvm(MusterProcess node, Path directory) throws IOException {
    this.node = node;
    try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      listener.setSoTimeout(TIMEOUT_MILLIS);
      node.build(writeLauncher(directory.resolve("launcher.jar")))
          .set(RestartingMain.PORT_PROPERTY, Integer.toString(listener.getLocalPort()))
          // As the server's own entry points set them.
          .set("java.util.logging.manager", "org.jboss.logmanager.LogManager")
          .set("vertx.disableURIValidation", "true")
          .set("io.netty.bootstrap.extensions", "serviceload")
          .set("jgroups.use.jdk_logger", "true")
          // The default fills up, and the JVM would then compile the same methods again.
          .environment("JDK_JAVA_OPTIONS", "-XX:ReservedCodeCacheSize=240m")
          .start();
      control = listener.accept();
    }
    control.setSoTimeout(TIMEOUT_MILLIS);
  }

  /** Writes a jar that runs {@link RestartingMain} with the packaged server's classes. */
  private static Path writeLauncher(Path file) throws IOException {
    Manifest manifest;
    try (var server = new JarFile(MusterProcess.jar().toFile())) {
      manifest = server.getManifest();
    }
    String main = RestartingMain.class.getName();
    manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, main);
    manifest
        .getMainAttributes()
        .put(Attributes.Name.CLASS_PATH, MusterProcess.jar().toUri().toString());
    String entry = main.replace('.', '/') + ".class";
    try (var jar = new JarOutputStream(Files.newOutputStream(file), manifest);
        InputStream bytes = ReusedJvm.class.getClassLoader().getResourceAsStream(entry)) {
      jar.putNextEntry(new JarEntry(entry));
      bytes.transferTo(jar);
    }
    return file;
  }

  /** Starts the server on a data directory, and waits until it is ready. */
  MusterProcess serve(Path data) throws IOException {
    outputStart = node.output().length();
    send(data.toAbsolutePath().toString());
    isServing = true;
    return node.awaitReady();
  }

  /** Stops the server if it runs, and keeps the process. */
  void stopServing() throws IOException {
    if (isServing) {
      isServing = false;
      send("");
    }
  }

  /** Returns the output since the latest {@link #serve}. */
  String output() {
    return node.output().substring(outputStart);
  }

  private void send(String line) throws IOException {
    control.getOutputStream().write((line + "\n").getBytes(UTF_8));
    assertEquals('\n', control.getInputStream().read(), () -> "the JVM has failed:\n" + output());
  }

  @Override
  public void close() throws IOException {
    node.close();
    control.close();
  }
}
