package dev.muster.gitsource;

import static dev.muster.gitsource.SourceSettings.checkKey;
import static dev.muster.gitsource.SourceSettings.requireOnlyFor;

import dev.muster.config.DisplayText;
import dev.muster.config.effective.Preview;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.secret.Credentials;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.gitsource.git.GitUrl;
import dev.muster.gitsource.git.SshKeys;
import dev.muster.outbound.OutboundPolicy;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.StandbyNodes;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.WriteDecision;
import dev.muster.store.replicated.write.WriteQueues;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Creates, changes, triggers and deletes sources, on any node. */
@Singleton
public class SourceWriter {
  private final OptimisticWriter writer;
  private final Credentials credentials;
  private final OutboundPolicy outbound;

  public SourceWriter(ReplicatedStore store, Credentials credentials, OutboundPolicy outbound) {
    this.writer = new OptimisticWriter(store, new WriteQueues());
    this.credentials = credentials;
    this.outbound = outbound;
  }

  /**
   * New credentials in plain text. Null keeps the stored one, and an empty string removes it.
   *
   * @param repositories those of the further repositories, by name
   */
  public record CredentialUpdate(
      @Nullable String token,
      @Nullable String sshKey,
      @Nullable String webhookSecret,
      Map<String, CredentialUpdate> repositories) {
    public static final CredentialUpdate NONE = new CredentialUpdate(null, null, null);

    public CredentialUpdate(
        @Nullable String token, @Nullable String sshKey, @Nullable String webhookSecret) {
      this(token, sshKey, webhookSecret, Map.of());
    }

    private CredentialUpdate of(SourceRepository repository) {
      return repository.name().isEmpty()
          ? this
          : repositories.getOrDefault(repository.name(), NONE);
    }

    private void validate(SourceRepository repository) {
      GitUrl url = repository.gitUrl();
      requireOnlyFor(repository.field("token"), token, url.isHttp(), "HTTP");
      requireOnlyFor(repository.field("sshKey"), sshKey, url.isSsh(), "SSH");
      if (token != null) {
        String field = repository.field("token");
        checkKey(field, token, text -> DisplayText.requirePlain(field, text));
      }
      if (webhookSecret != null) {
        checkKey(
            "webhookSecret",
            webhookSecret,
            text -> DisplayText.requirePlain("webhookSecret", text));
      }
      if (sshKey != null && !sshKey.isEmpty()) {
        checkKey(repository.field("sshKey"), sshKey, SshKeys::privateKey);
      }
    }

    @Override
    public String toString() {
      return "CredentialUpdate";
    }
  }

  public record Written(long revision, boolean created) {}

  /** Stores a source and triggers a sync. */
  public CompletableFuture<Written> put(
      String namespace, SourceSettings settings, CredentialUpdate update) {
    return put(namespace, settings, update, Allowance.NONE);
  }

  /** Stores a source, and triggers a sync that may do some harms. */
  public CompletableFuture<Written> put(
      String namespace, SourceSettings settings, CredentialUpdate update, Allowance allowance) {
    return CompletableFuture.runAsync(
            () -> validate(settings, update), Infrastructure.getDefaultWorkerPool())
        .thenCompose(
            valid -> write(namespace, state -> put(state, namespace, settings, update, allowance)));
  }

  /** Returns the state that {@link #put} would produce, without writing it. Blocks. */
  State preview(State state, String namespace, SourceSettings settings, CredentialUpdate update) {
    validate(settings, update);
    var result =
        Preview.apply(
            state, put(state, namespace, settings, update, Allowance.NONE).command().changes());
    if (result.rejection() != null) {
      throw new RejectedException(result.rejection());
    }
    return result.state();
  }

  private void validate(SourceSettings settings, CredentialUpdate update) {
    settings.validate();
    for (SourceRepository repository : settings.allRepositories()) {
      update.of(repository).validate(repository);
      outbound.checkHost(repository.field("url"), repository.gitUrl().host());
    }
  }

  private WriteDecision.Submit<Written> put(
      State state,
      String namespace,
      SourceSettings settings,
      CredentialUpdate update,
      Allowance allowance) {
    SharedLabel.requireNone(state, namespace);
    Path path = NamespaceNodes.source(namespace);
    Source before = Source.find(state, namespace);
    List<Guard> guards = new ArrayList<>();
    guards.add(new Guard.Exists(NamespaceNodes.path(namespace)));
    guards.add(before == null ? new Guard.Absent(path) : before.definitionUnchanged());
    List<Change> changes = new ArrayList<>();
    changes.add(new Change.Ensure(NamespaceNodes.SOURCES, NodeLifetime.persistent()));

    Map<String, String> encrypted = new TreeMap<>();
    for (SourceRepository repository : settings.allRepositories()) {
      boolean isSsh = repository.gitUrl().isSsh();
      String text = isSsh ? update.of(repository).sshKey : update.of(repository).token;
      String credential =
          text == null
              ? storedCredential(before, settings, repository)
              : encrypt(state, namespace, repository.credentialOwner(), text, guards, changes);
      if (isSsh && credential.isEmpty()) {
        throw MusterException.invalidField(
            repository.field("sshKey"), "is required for an SSH URL");
      }
      encrypted.put(repository.name(), credential);
    }
    String first = Objects.requireNonNull(encrypted.remove(""));
    String webhookSecret = before == null ? "" : before.definition().webhookSecret();
    if (update.webhookSecret != null) {
      webhookSecret =
          encrypt(state, namespace, Source.WEBHOOK_SECRET, update.webhookSecret, guards, changes);
    }

    changes.add(
        Source.putDefinition(
            namespace,
            new Source.Definition(
                settings.replacing(before), first, webhookSecret, encrypted, "")));
    if (before != null && !before.settings().mirrorsSameAs(settings)) {
      boolean keepsItems = before.settings().into().equals(settings.into());
      guards.add(before.unchanged());
      changes.addAll(
          before.putStatus(
              keepsItems ? before.status().asReconnected() : before.status().withoutFiles()));
    }
    changes.addAll(allowance.put(namespace, before));
    changes.add(Source.putTrigger(namespace, before != null && before.wantsReapply()));
    return new WriteDecision.Submit<>(
        new Command.Transact(guards, changes),
        done -> new Written(done.revision(), before == null));
  }

  /**
   * Returns the credential for a repository whose update omits it, or "" if none is stored for its
   * server. Fails if the settings reach anything on that server that the stored ones do not.
   */
  private static String storedCredential(
      @Nullable Source before, SourceSettings settings, SourceRepository repository) {
    if (before == null || before.definition().credentialOf(repository).isEmpty()) {
      return "";
    }
    for (SourceRepository stored : before.settings().allRepositories()) {
      if (stored.name().equals(repository.name())
          && stored.gitUrl().origin().equals(repository.gitUrl().origin())) {
        String field = repository.field(repository.gitUrl().isSsh() ? "sshKey" : "token");
        stored.credentialScope(repository).check(field);
        before.settings().credentialScope(settings).check(field);
        return before.definition().credentialOf(repository);
      }
    }
    return "";
  }

  private String encrypt(
      State state,
      String namespace,
      String owner,
      String text,
      List<Guard> guards,
      List<Change> changes) {
    return text.isEmpty()
        ? ""
        : credentials.encrypt(state, namespace, owner, text, guards, changes);
  }

  /**
   * Asks the leader to sync. The request is in the log, so it outlives the current leader.
   *
   * @param reapply whether to apply the commit even if it is not new
   * @return the trigger's revision
   */
  public CompletableFuture<Long> trigger(String namespace, boolean reapply) {
    return trigger(namespace, reapply, (state, source) -> Allowance.NONE);
  }

  /** Like {@link #trigger(String, boolean)}, with harms that are allowed in the trigger's state. */
  public CompletableFuture<Long> trigger(
      String namespace, boolean reapply, BiFunction<State, Source, Allowance> allow) {
    return update(
        namespace,
        (state, source) -> {
          if (StandbyNodes.isSourceDormant(state, namespace)) {
            throw new MusterException(
                ErrorCode.INAPPLICABLE_CHANGE,
                "The source of '%s' is dormant, because another region is the primary."
                    .formatted(namespace));
          }
          List<Change> changes = new ArrayList<>(allow.apply(state, source).put(namespace, source));
          changes.add(Source.putTrigger(namespace, reapply || source.wantsReapply()));
          return changes;
        });
  }

  /** Deletes a source and returns the revision. Its items and change requests stay. */
  public CompletableFuture<Long> delete(String namespace, Precondition precondition) {
    return update(
        namespace,
        (state, source) -> {
          precondition.require("the Git source", source.node());
          SharedLabel.requireNone(state, namespace);
          return List.of(new Change.DeleteSubtree(source.path()));
        });
  }

  /** Returns the secret of push webhooks, or "" if there is no secret or no source. May block. */
  public String webhookSecret(State state, String namespace) {
    Source source = Source.find(state, namespace);
    String encrypted = source == null ? "" : source.definition().webhookSecret();
    return credentials.decryptIfSet(state, namespace, Source.WEBHOOK_SECRET, encrypted);
  }

  private CompletableFuture<Long> update(
      String namespace, BiFunction<State, Source, List<Change>> changes) {
    return write(
        namespace,
        state -> {
          Source source = Source.require(state, namespace);
          return new WriteDecision.Submit<>(
              new Command.Transact(List.of(source.unchanged()), changes.apply(state, source)),
              Reply.Done::revision);
        });
  }

  private <T> CompletableFuture<T> write(
      String namespace, Function<State, WriteDecision<T>> decide) {
    return writer.run(
        NamespaceNodes.source(namespace),
        Infrastructure.getDefaultWorkerPool(),
        state -> {
          if (!NamespaceNodes.exists(state, namespace)) {
            throw new MusterException(
                ErrorCode.UNKNOWN_NAMESPACE,
                "Namespace '" + namespace + "' does not exist. Create it first.");
          }
          return decide.apply(state);
        });
  }
}
