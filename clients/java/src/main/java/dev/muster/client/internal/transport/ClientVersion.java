package dev.muster.client.internal.transport;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** The version of this library. */
final class ClientVersion {
  /** Unlike the manifest, this file survives when an application merges its jars. */
  private static final String FILE = "/META-INF/maven/dev.muster/muster-client/pom.properties";

  private ClientVersion() {}

  /** Returns the version in the jar, or "unknown" if the classes run without it. */
  static String read() {
    var properties = new Properties();
    try (InputStream in = ClientVersion.class.getResourceAsStream(FILE)) {
      if (in != null) {
        properties.load(in);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    // The command has these classes in the server's jar.
    String packaged = ClientVersion.class.getPackage().getImplementationVersion();
    return properties.getProperty("version", packaged == null ? "unknown" : packaged);
  }
}
