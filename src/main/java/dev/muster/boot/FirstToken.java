package dev.muster.boot;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.access.role.Role;
import dev.muster.access.token.Tokens;
import dev.muster.audit.AuditEntry;
import dev.muster.audit.AuditLog;
import dev.muster.boot.observe.StartupTask;
import dev.muster.error.MusterException;
import dev.muster.file.StagedFile;
import dev.muster.file.TextFiles;
import dev.muster.store.replicated.UnavailableException;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;

/**
 * Creates a cluster's initial admin token, unless the cluster has ever had a token. Every node
 * proposes one, and the first proposal wins.
 *
 * <p>A configured token is neither saved nor logged. A generated token goes to a file that only its
 * owner can read, and is logged only on request. A node saves it before proposing it, so that a
 * crash cannot lose it, but gives the file its final name only once the token is valid.
 *
 * <p>The node is not ready until it knows which proposal has won and, if its own has, the file has
 * that name.
 */
@Singleton
class FirstToken implements StartupTask {
  private static final Logger LOG = Logger.getLogger("muster");
  private static final String NAME = "admin";
  private static final long RETRY_MILLIS = 200;
  private static final int FILE_BYTES_MAX = 1_024;
  private static final Pattern CONFIGURED =
      Pattern.compile(Tokens.PREFIX + NAME + "_\\p{XDigit}{40}");

  private final Tokens tokens;
  private final AuditLog auditLog;
  private final MusterConfig.Access config;
  private final Path file;
  private final Path pending;
  private volatile boolean done;
  private volatile boolean stopped;
  private volatile boolean warned;

  FirstToken(Tokens tokens, AuditLog auditLog, MusterConfig config) {
    this.tokens = tokens;
    this.auditLog = auditLog;
    this.config = config.access();
    this.file = config.data().dir().resolve("admin-token").toAbsolutePath();
    this.pending = file.resolveSibling("admin-token.pending");
  }

  void start(@Observes StartupEvent event, AuthenticationMode mode) throws IOException {
    Optional<String> configured = configured(config);
    if (mode != AuthenticationMode.TOKENS) {
      if (configured.isPresent()) {
        LOG.warn(
            "The configured initial admin token is ignored, because authentication is disabled");
      }
      done = true;
      return;
    }
    if (configured.isPresent()) {
      propose(configured.get(), () -> {}, FirstToken::reportConfigured);
      return;
    }
    Path saved = Files.exists(file) ? file : pending;
    String token =
        Files.exists(saved) ? Files.readString(saved).trim() : tokens.generateSecret(NAME);
    if (Tokens.isToken(token)) {
      propose(token, () -> save(token, saved), valid -> finish(token, saved, valid));
    } else {
      LOG.debugf("%s does not contain a token", saved);
      done = true;
    }
  }

  @Override
  public boolean isDone() {
    return done;
  }

  void stop(@Observes ShutdownEvent event) {
    stopped = true;
  }

  /** Returns the operator's token. Errors never quote it. */
  static Optional<String> configured(MusterConfig.Access config) {
    if (config.firstToken().isPresent() && config.firstTokenFile().isPresent()) {
      throw StartFailures.invalidConfiguration(
          "Set only one of muster.access.first-token and muster.access.first-token-file.");
    }
    Optional<String> token =
        config.firstTokenFile().map(FirstToken::read).or(config::firstToken).map(String::strip);
    if (token.isPresent() && !CONFIGURED.matcher(token.get()).matches()) {
      throw StartFailures.invalidConfiguration(
          "muster.access.first-token or its file must contain muster_admin_ and 40 random"
              + " hexadecimal digits. Generate it with: echo muster_admin_$(openssl rand -hex 20)");
    }
    return token;
  }

  private static String read(Path tokenFile) {
    try (InputStream content = Files.newInputStream(tokenFile)) {
      return new String(
          TextFiles.toPlainUtf8(content.readNBytes(FILE_BYTES_MAX)), StandardCharsets.UTF_8);
    } catch (IOException failure) {
      throw StartFailures.invalidConfiguration(
          "Cannot read muster.access.first-token-file: " + failure);
    }
  }

  /**
   * Retries until the cluster responds, because it may have no quorum yet.
   *
   * @param finish receives whether the token is valid, whichever node created it. If it throws, the
   *     proposal is repeated too
   */
  private void propose(String token, Runnable save, Consumer<Boolean> finish) {
    var _ =
        tokens
            .createFirst(token, save)
            .thenAccept(won -> {
              if (won) {
                audit();
              }
              finish.accept(won || isValid(token));
            })
            .whenComplete((finished, failure) -> {
              if (failure == null) {
                done = true;
              } else if (!stopped) {
                warnOnce(failure);
                CompletableFuture.delayedExecutor(RETRY_MILLIS, TimeUnit.MILLISECONDS)
                    .execute(() -> propose(token, save, finish));
              }
            });
  }

  private void warnOnce(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (!warned && !(cause instanceof UnavailableException)) {
      warned = true;
      LOG.warn(
          "This node is not ready until it has set up the initial admin token; retrying", cause);
    }
  }

  private void audit() {
    var _ =
        auditLog.record(
            AuditEntry.system(
                "token.create", "access/tokens/" + NAME, Map.of("roles", Role.ADMIN.name())));
  }

  private static void reportConfigured(boolean valid) {
    if (valid) {
      LOG.info("The configured initial admin token is valid");
    } else {
      LOG.warn(
          "The configured initial admin token is ignored, because this cluster has had tokens"
              + " before. It was revoked or changed, or another member proposed a different one.");
    }
  }

  private void finish(String token, Path saved, boolean valid) {
    try {
      if (!valid) {
        Files.deleteIfExists(saved);
        return;
      }
      if (saved.equals(pending)) {
        StagedFile.rename(pending, file);
        LOG.infof("The initial admin token is in %s. Move it to a safe place.", file);
      }
      if (config.printFirstToken()) {
        LOG.infof("Sign in to the dashboard with this admin token: %s", token);
      }
    } catch (IOException failure) {
      if (valid) {
        throw new UncheckedIOException("Cannot rename " + saved + " to " + file, failure);
      }
      LOG.warnf(failure, "Cannot delete %s", saved);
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
        StagedFile.writePrivateLine(saved, token);
      }
    } catch (IOException failure) {
      throw new UncheckedIOException("Cannot write the initial admin token to " + saved, failure);
    }
  }
}
