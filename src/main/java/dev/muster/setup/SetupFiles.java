package dev.muster.setup;

import dev.muster.certificate.Certificates;
import dev.muster.file.Platform;
import dev.muster.file.StagedFile;
import dev.muster.file.TextFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * A cluster's directory, together with the writes that a run has planned. Reads see those writes,
 * but nothing reaches the disk before {@link #commit}. Names are relative to the directory.
 */
public final class SetupFiles {
  public static final String ADMIN_SETTINGS = "admin.env";
  public static final String MASTER_KEYS = "master.keys";
  static final String ADMIN_TOKEN = "admin.token";
  static final String FIRST_TOKEN = "first-token";
  static final String INVENTORY = "nodes.properties";
  static final String NODE_SETTINGS = "muster.env";
  static final int HTTPS_PORT = 8_443;

  private record Write(String text, boolean replaces) {}

  private final Path directory;
  private final Map<String, Write> planned = new LinkedHashMap<>();

  SetupFiles(Path directory) {
    this.directory = directory;
  }

  /** Returns whether a node's directory cannot have this name. */
  static boolean isTaken(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return List.of(ADMIN_SETTINGS, ADMIN_TOKEN, FIRST_TOKEN, INVENTORY, MASTER_KEYS).contains(lower)
        || lower.matches("(member|https)-ca\\.(crt|key)");
  }

  Path path(String name) {
    return directory.resolve(name);
  }

  /** A link counts even if its target is missing, as on a key store that is not mounted. */
  boolean has(String name) {
    return planned.containsKey(name) || Files.exists(path(name), LinkOption.NOFOLLOW_LINKS);
  }

  String read(String name) throws IOException {
    Write write = planned.get(name);
    if (write != null) {
      return write.text;
    }
    if (!has(name)) {
      throw new IOException(
          path(name) + " is missing. Put it back from where you keep it, and try again.");
    }
    return TextFiles.read(path(name));
  }

  Inventory readInventory() throws IOException {
    try {
      return has(INVENTORY) ? Inventory.parse(read(INVENTORY)) : Inventory.EMPTY;
    } catch (IllegalArgumentException invalid) {
      throw new IOException(path(INVENTORY) + ": " + invalid.getMessage(), invalid);
    }
  }

  List<X509Certificate> readCertificates(String name) throws IOException {
    try {
      return Certificates.parse(read(name).getBytes(StandardCharsets.UTF_8));
    } catch (CertificateException malformed) {
      throw new IOException(path(name) + " is not a certificate in PEM format.", malformed);
    }
  }

  Key readKey(String name) throws IOException {
    String pem = read(name);
    try {
      return Key.parse(pem);
    } catch (GeneralSecurityException | RuntimeException malformed) {
      // Bouncy Castle reports malformed ASN.1 with various unchecked exceptions.
      throw new IOException(
          path(name)
              + " is not an unencrypted EC or RSA key in PKCS #8 format."
              + " 'openssl pkcs8 -topk8 -nocrypt' converts other formats.",
          malformed);
    }
  }

  /** Plans to create a file, unless it exists. */
  void create(String name, String text) {
    if (!has(name)) {
      planned.put(name, new Write(text, false));
    }
  }

  /** Plans to create or replace a file, unless it has this text. Not for keys. */
  void update(String name, String text) throws IOException {
    if (!has(name) || !read(name).equals(text)) {
      planned.put(name, new Write(text, true));
    }
  }

  List<String> plannedNames() {
    return List.copyOf(planned.keySet());
  }

  /**
   * Writes the files in the order in which they were planned. Each is private from the start, and
   * gets its name only once it is complete and durable. Fails instead of replacing a file that was
   * planned with {@link #create} and has appeared since.
   */
  void commit() throws IOException {
    for (Map.Entry<String, Write> each : planned.entrySet()) {
      Path file = path(each.getKey()).toAbsolutePath();
      Path parent = Objects.requireNonNull(file.getParent());
      try {
        Platform.createPrivateDirectory(parent);
      } catch (FileAlreadyExistsException occupied) {
        throw new IOException(parent + " is not a directory.", occupied);
      }
      try (var staged = new StagedFile(file)) {
        staged.write(each.getValue().text.getBytes(StandardCharsets.UTF_8));
        if (each.getValue().replaces) {
          staged.replace();
        } else {
          staged.create();
        }
      }
    }
  }
}
