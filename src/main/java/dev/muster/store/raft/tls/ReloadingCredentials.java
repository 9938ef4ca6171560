package dev.muster.store.raft.tls;

import dev.muster.file.TextFiles;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jboss.logging.Logger;

/**
 * Reloads the credentials when their files change, and keeps the last valid ones if the files are
 * broken. Only new connections use the reloaded credentials.
 */
public final class ReloadingCredentials {
  private static final int FILE_BYTES_MAX = 1 << 20;
  private static final Logger LOG = Logger.getLogger(ReloadingCredentials.class);

  private final MemberTlsFiles files;
  private volatile TlsCredentials current;

  /** The contents that were last loaded or rejected. */
  private List<Buffer> lastProcessed;

  /** The contents at the previous check. */
  private List<Buffer> lastRead;

  private String lastError = "";

  private ReloadingCredentials(MemberTlsFiles files, List<Buffer> contents) {
    this.files = files;
    this.current = TlsCredentials.of(files, contents);
    this.lastProcessed = contents;
    this.lastRead = contents;
  }

  /** Loads the files. Throws IllegalArgumentException if they are invalid. */
  public static ReloadingCredentials of(MemberTlsFiles files) {
    try {
      ReloadingCredentials credentials = new ReloadingCredentials(files, read(files));
      LOG.infof("Cluster TLS uses the certificate %s", credentials.current);
      return credentials;
    } catch (IOException e) {
      throw new IllegalArgumentException("muster.cluster.tls: " + describe(e), e);
    }
  }

  TlsCredentials current() {
    return current;
  }

  /** Checks the files for changes. Called every few seconds, by one thread. */
  public void checkFiles() {
    checkFiles(Instant.now());
  }

  void checkFiles(Instant now) {
    List<Buffer> contents;
    try {
      contents = read(files);
    } catch (IOException e) {
      logErrorOnce(describe(e));
      return;
    }
    // The files are not replaced atomically, so wait until two checks see the same contents.
    boolean stable = contents.equals(lastRead);
    lastRead = contents;
    if (stable && !contents.equals(lastProcessed)) {
      lastProcessed = contents;
      reload(contents);
    } else if (current.expiresSoon(now)) {
      logErrorOnce(
          files.certificate() + " has not been renewed; other members reject it once it expires");
    } else {
      lastError = ""; // Log the next error even if it repeats the last one.
    }
  }

  private void reload(List<Buffer> contents) {
    try {
      current = TlsCredentials.of(files, contents);
      lastError = "";
      LOG.infof("Cluster TLS switched to the certificate %s", current);
    } catch (IllegalArgumentException e) {
      logErrorOnce(String.valueOf(e.getMessage()));
    }
  }

  private void logErrorOnce(String message) {
    if (!message.equals(lastError)) {
      lastError = message;
      LOG.errorf("%s. Cluster TLS continues with the certificate %s", message, current);
    }
  }

  private static String describe(IOException e) {
    return "cannot read " + e.getMessage() + " (" + e.getClass().getSimpleName() + ")";
  }

  private static List<Buffer> read(MemberTlsFiles files) throws IOException {
    List<Buffer> contents = new ArrayList<>();
    for (Path file : List.of(files.certificate(), files.key(), files.ca())) {
      if (Files.size(file) > FILE_BYTES_MAX) {
        throw new IOException(file + ", which has more than " + FILE_BYTES_MAX + " bytes");
      }
      contents.add(Buffer.buffer(TextFiles.toPlainUtf8(Files.readAllBytes(file))));
    }
    return contents;
  }
}
