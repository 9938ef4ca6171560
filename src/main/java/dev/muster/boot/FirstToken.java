package dev.muster.boot;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.access.role.Role;
import dev.muster.access.token.Tokens;
import dev.muster.audit.AuditEntry;
import dev.muster.audit.AuditLog;
import dev.muster.error.MusterException;
import dev.muster.store.raft.DataDirectory;
import dev.muster.store.raft.log.AtomicFile;
import dev.muster.store.replicated.UnavailableException;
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
 * Creates a cluster's initial admin token, in a file that only its owner can read. The token is
 * never logged.
 *
 * <p>Every node proposes one, and the first proposal wins. A node saves its proposal beforehand, so
 * that a crash cannot lose it, but gives the file its final name only once the token is valid.
 */
@Singleton
class FirstToken {
  private static final Logger LOG = Logger.getLogger("muster");
  private static final String NAME = "admin";
  private static final long RETRY_SECONDS = 2;

  private final Tokens tokens;
  private final AuditLog auditLog;
  private final Path file;
  private final Path pending;
  private volatile boolean stopped;
  private volatile boolean warned;

  FirstToken(Tokens tokens, AuditLog auditLog, MusterConfig config) {
    this.tokens = tokens;
    this.auditLog = auditLog;
    this.file = config.data().dir().resolve("admin-token").toAbsolutePath();
    this.pending = file.resolveSibling("admin-token.pending");
  }

  void start(@Observes StartupEvent event, AuthenticationMode mode) throws IOException {
    if (mode == AuthenticationMode.TOKENS) {
      Path saved = Files.exists(file) ? file : pending;
      propose(
          Files.exists(saved) ? Files.readString(saved).trim() : tokens.generateSecret(NAME),
          saved);
    }
  }

  void stop(@Observes ShutdownEvent event) {
    stopped = true;
  }

  /** Retries until the cluster responds, because it may have no quorum yet. */
  private void propose(String token, Path saved) {
    CompletableFuture<Boolean> created;
    try {
      created = tokens.createFirst(token, () -> save(token, saved));
    } catch (MusterException malformed) {
      LOG.debugf("%s does not contain a token", saved);
      return;
    }
    var unused =
        created.whenComplete(
            (won, failure) -> {
              if (failure == null) {
                finish(token, saved, won);
              } else if (!stopped) {
                warnOnce(failure);
                CompletableFuture.delayedExecutor(RETRY_SECONDS, TimeUnit.SECONDS)
                    .execute(() -> propose(token, saved));
              }
            });
  }

  private void warnOnce(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (!warned && !(cause instanceof UnavailableException)) {
      warned = true;
      LOG.warn("The initial admin token has not been created yet; retrying", cause);
    }
  }

  private void finish(String token, Path saved, boolean won) {
    if (won) {
      var unused =
          auditLog.record(
              AuditEntry.system(
                  "token.create", "access/tokens/" + NAME, Map.of("roles", Role.ADMIN.name())));
    }
    try {
      if (!won && !isValid(token)) {
        Files.deleteIfExists(saved);
      } else if (saved.equals(pending)) {
        AtomicFile.rename(pending, file);
        LOG.infof("The initial admin token is in %s. Move it to a safe place.", file);
      }
    } catch (IOException failure) {
      LOG.warnf(failure, "Cannot rename or delete %s", saved);
    }
  }

  /** Checks the token, because an attempt that timed out or preceded a restart may have won. */
  private boolean isValid(String token) {
    try {
      tokens.authenticate(token);
      return true;
    } catch (MusterException invalid) {
      return false;
    }
  }

  private static void save(String token, Path saved) {
    try {
      if (!Files.exists(saved)) {
        Files.createDirectories(saved.getParent());
        AtomicFile.write(saved, token, DataDirectory.ownerOnly(saved, "rw-------"));
      }
    } catch (IOException failure) {
      throw new UncheckedIOException("Cannot write the initial admin token to " + saved, failure);
    }
  }
}
