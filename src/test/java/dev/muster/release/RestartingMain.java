package dev.muster.release;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.quarkus.runtime.Application;
import io.quarkus.runtime.LaunchMode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Set;

/**
 * The main class of a {@link ReusedJvm}. It starts the packaged server on each data directory that
 * the test sends as a line, and stops it at the next line.
 *
 * <p>Quarkus builds its configuration and its beans in the static initializers of two generated
 * classes. Each start defines those two again, in a new instance of this class loader, and so gets
 * new beans. All other classes stay loaded and compiled.
 */
final class RestartingMain extends ClassLoader {
  static final String PORT_PROPERTY = "test.control-port";

  private static final String APPLICATION = "io.quarkus.runner.ApplicationImpl";
  private static final Set<String> REDEFINED =
      Set.of(APPLICATION, "io.quarkus.runtime.generated.Config");

  static void main() throws Exception {
    try (var test =
        new Socket(InetAddress.getLoopbackAddress(), Integer.getInteger(PORT_PROPERTY))) {
      var lines = new BufferedReader(new InputStreamReader(test.getInputStream(), UTF_8));
      for (String data = lines.readLine(); data != null; data = lines.readLine()) {
        System.setProperty("muster.data.dir", data);
        var server =
            (Application)
                new RestartingMain().loadClass(APPLICATION).getConstructor().newInstance();
        server.start(new String[0]);
        test.getOutputStream().write('\n');
        lines.readLine();
        // In its normal mode, a stopping server ends keep-alive for the rest of the process's life.
        LaunchMode.set(LaunchMode.TEST);
        server.stop();
        // Quarkus does this itself only in its development and test modes.
        GlobalOpenTelemetry.resetForTest();
        test.getOutputStream().write('\n');
      }
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!REDEFINED.contains(name)) {
      return super.loadClass(name, resolve);
    }
    try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
      byte[] bytes = file.readAllBytes();
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }
}
