package dev.muster.store.raft.tls;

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
public final class RenewedCredentials {
  private static final int FILE_BYTES_MAX = 1 << 20;
  private static final Logger LOG = Logger.getLogger(RenewedCredentials.class);

  private final MemberFiles files;
  private volatile Credentials current;

  /** The contents that were last loaded or rejected. */
  private List<Buffer> judged;

  /** The contents at the previous check. */
  private List<Buffer> seen;

  private String complaint = "";

  private RenewedCredentials(MemberFiles files, List<Buffer> contents) {
    this.files = files;
    this.current = Credentials.of(files, contents);
    this.judged = contents;
    this.seen = contents;
  }

  /** Loads the files. Throws IllegalArgumentException if they are invalid. */
  public static RenewedCredentials of(MemberFiles files) {
    try {
      RenewedCredentials credentials = new RenewedCredentials(files, read(files));
      LOG.infof("Cluster TLS uses the certificate %s", credentials.current);
      return credentials;
    } catch (IOException unreadable) {
      throw new IllegalArgumentException("muster.cluster.tls: " + told(unreadable), unreadable);
    }
  }

  Credentials current() {
    return current;
  }

  /** Checks the files for changes. Called every few seconds, by one thread. */
  public void look() {
    look(Instant.now());
  }

  void look(Instant now) {
    List<Buffer> contents;
    try {
      contents = read(files);
    } catch (IOException unreadable) {
      complain(told(unreadable));
      return;
    }
    // The files are not replaced atomically, so wait until two checks see the same contents.
    boolean settled = contents.equals(seen);
    seen = contents;
    if (settled && !contents.equals(judged)) {
      judged = contents;
      judge(contents);
    } else if (current.endsSoon(now)) {
      complain(
          files.certificate() + " has not been renewed; other members reject it once it expires");
    } else {
      complaint = ""; // Log the next error even if it repeats the last one.
    }
  }

  private void judge(List<Buffer> contents) {
    try {
      current = Credentials.of(files, contents);
      complaint = "";
      LOG.infof("Cluster TLS switched to the certificate %s", current);
    } catch (IllegalArgumentException wrong) {
      complain(String.valueOf(wrong.getMessage()));
    }
  }

  private void complain(String what) {
    if (!what.equals(complaint)) {
      complaint = what;
      LOG.errorf("%s. Cluster TLS continues with the certificate %s", what, current);
    }
  }

  private static String told(IOException unreadable) {
    return "cannot read "
        + unreadable.getMessage()
        + " ("
        + unreadable.getClass().getSimpleName()
        + ")";
  }

  private static List<Buffer> read(MemberFiles files) throws IOException {
    List<Buffer> contents = new ArrayList<>();
    for (Path file : List.of(files.certificate(), files.key(), files.ca())) {
      if (Files.size(file) > FILE_BYTES_MAX) {
        throw new IOException(file + ", which has more than " + FILE_BYTES_MAX + " bytes");
      }
      contents.add(Buffer.buffer(Files.readAllBytes(file)));
    }
    return contents;
  }
}
