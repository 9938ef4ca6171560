package dev.muster.boot;

import dev.muster.access.AccessException;
import dev.muster.access.Admittance;
import dev.muster.access.Role;
import dev.muster.access.Tokens;
import dev.muster.audit.Attempt;
import dev.muster.audit.Journal;
import dev.muster.ledger.UnavailableException;
import dev.muster.raft.DataDirectory;
import dev.muster.raft.SmallFile;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * Gives a cluster that lets in by tokens its first one: an administrator's, in a file that only its
 * owner can read. It is not printed, for what is printed is collected, and kept.
 */
@Singleton
class FirstToken {
  /** Below the data directory. */
  static final String FILE = "admin-token";

  private static final Logger LOG = Logger.getLogger("muster");
  private static final String NAME = "admin";
  private static final long RETRY_SECONDS = 2;

  private final Tokens tokens;
  private final Journal journal;
  private final Path file;
  private volatile boolean stopped;
  private volatile boolean told;

  FirstToken(Tokens tokens, Journal journal, MusterConfig config) {
    this.tokens = tokens;
    this.journal = journal;
    this.file = config.data().dir().resolve(FILE).toAbsolutePath();
  }

  void start(@Observes StartupEvent event, Admittance admittance) throws IOException {
    if (admittance == Admittance.TOKENS) {
      // One that was kept may have become a token, whatever came in between.
      attempt(Files.exists(file) ? Files.readString(file).trim() : tokens.draw(NAME));
    }
  }

  void stop(@Observes ShutdownEvent event) {
    stopped = true;
  }

  /** Until the cluster answers: it may have no majority yet. */
  private void attempt(String text) {
    CompletableFuture<Boolean> created;
    try {
      created = tokens.createFirst(text, () -> keep(text));
    } catch (AccessException noToken) {
      LOG.debugf("%s does not contain a token", file);
      return;
    }
    var unused =
        created.whenComplete(
            (first, failure) -> {
              if (failure == null) {
                settle(text, first);
              } else if (!stopped) {
                tell(failure);
                CompletableFuture.delayedExecutor(RETRY_SECONDS, TimeUnit.SECONDS)
                    .execute(() -> attempt(text));
              }
            });
  }

  /** Once: it is tried again and again. */
  private void tell(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (!told && !(cause instanceof UnavailableException)) {
      told = true;
      LOG.warn("The initial admin token has not been created yet; retrying", cause);
    }
  }

  private void settle(String text, boolean first) {
    if (first) {
      var unused =
          journal.record(
              Attempt.byNode(
                  "token.create", "access/tokens/" + NAME, Map.of("roles", Role.ADMIN.name())));
      LOG.infof("The initial admin token is in %s. Move it to a safe place.", file);
      return;
    }
    try {
      tokens.authenticate(text);
    } catch (AccessException ofNobody) {
      forget(text); // another node was faster
    }
  }

  private void forget(String text) {
    try {
      if (Files.exists(file) && Files.readString(file).trim().equals(text)) {
        Files.delete(file);
      }
    } catch (IOException stays) {
      LOG.debugf(stays, "Cannot delete %s, which contains no valid token", file);
    }
  }

  private void keep(String text) {
    try {
      if (!Files.exists(file)) {
        Files.createDirectories(file.getParent());
        write(text);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException("Cannot write the initial admin token to " + file, failed);
    }
  }

  private void write(String text) throws IOException {
    SmallFile.write(file, text, DataDirectory.ownerOnly(file, "rw-------"));
  }
}
