package dev.muster.bridge.service;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.ResourceAddresses;
import dev.muster.access.permission.Verb;
import dev.muster.bridge.engine.ConfigSettings;
import dev.muster.bridge.follow.ConfigSnapshot;
import dev.muster.bridge.follow.NamespaceSetup;
import dev.muster.bridge.follow.SetupReader;
import dev.muster.bridge.follow.SnapshotReader;
import dev.muster.config.change.source.SourceTransfer;
import dev.muster.config.secret.Secrets;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.ConcurrencyLimit;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.ServiceOperation;
import dev.muster.service.Versioned;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.SecretAccess;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.Limits;
import dev.muster.store.core.State;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves a namespace's configuration to the regions that follow it. */
@Singleton
public class SnapshotService {
  /** As many as one follower polls at once. */
  private static final int CONCURRENT_MAX = 16;

  private final ConcurrencyLimit limit =
      new ConcurrencyLimit(CONCURRENT_MAX, ErrorCode.TOO_MANY_TRANSFERS, "snapshots");
  private final BlockingQueries queries;
  private final Secrets secrets;
  private final SourceTransfer sources;

  SnapshotService(BlockingQueries queries, Secrets secrets, SourceTransfer sources) {
    this.sources = sources;
    this.queries = queries;
    this.secrets = secrets;
  }

  /**
   * Returns a snapshot that includes every acknowledged change. Fails unless the caller may read
   * all items with the prefixes, so a follower cannot mistake a hidden item for a deleted one. A
   * secret that the caller may not reveal is listed without its content.
   *
   * @param prefixes at least one. The empty prefix selects all items.
   */
  public Uni<Versioned<ConfigSnapshot>> get(
      Call call, String namespace, List<String> prefixes, boolean versionOnly) {
    NamespaceChecks.requireName(namespace);
    Limits.requireAtMost(
        "bridge.config.prefixes", prefixes.size(), ConfigSettings.PREFIXES_MAX, "prefixes");
    ServiceOperation operation = call.perform(Action.READ);
    for (String prefix : prefixes) {
      operation.requiring(Verb.READ, Addresses.itemPrefix(namespace, prefix));
    }
    Function<State, ConfigSnapshot> read =
        state -> {
          NamespaceChecks.requireExists(state, namespace);
          var reader = new SnapshotReader(state, namespace, prefixes);
          return versionOnly
              ? reader.versionOnly()
              : reader.read(
                  secrets, item -> SecretAccess.tryReveal(call, new ItemKey(namespace, item)));
        };
    return operation.run(() ->
        versionOnly
            ? queries.read(call, ReadOptions.LINEARIZABLE, read)
            : limit.run(() -> queries.readOnWorker(call, ReadOptions.LINEARIZABLE, read)));
  }

  /**
   * Returns a snapshot of all items with the namespace's setup, as far as the caller may have it.
   *
   * @param wantsAccess whether the standby's administrators accept roles, tokens and credentials
   */
  public Uni<Versioned<ConfigSnapshot>> getWithSetup(
      Call call, String namespace, boolean wantsAccess, boolean versionOnly) {
    return readSetup(
        call,
        namespace,
        wantsAccess,
        !versionOnly,
        versionOnly ? SetupReader::versionOnly : SetupReader::read);
  }

  /** Returns the files of a Spring label. Its owner's permissions apply, as for Spring clients. */
  public Uni<Versioned<NamespaceSetup.LabelSnapshot>> getLabel(
      Call call, String namespace, String name) {
    return readSetup(
        call,
        namespace,
        false,
        true,
        reader -> {
          NamespaceSetup.LabelSnapshot label = reader.label(name);
          if (label == null) {
            throw new MusterException(ErrorCode.NOT_FOUND, "The namespace has no such label.");
          }
          return label;
        });
  }

  private <T> Uni<Versioned<T>> readSetup(
      Call call,
      String namespace,
      boolean wantsAccess,
      boolean isLarge,
      Function<SetupReader, T> reader) {
    Address configs = Addresses.configs(NamespaceChecks.requireName(namespace));
    Function<State, T> read =
        state -> {
          NamespaceChecks.requireExists(state, namespace);
          var rights =
              new SetupReader.Rights(
                  call.caller().identity().name(),
                  call.isAllowed(Verb.REVEAL, configs),
                  call.isAllowed(Verb.ADMIN, Addresses.namespace(namespace)),
                  call.isAllowed(Verb.ADMIN, ResourceAddresses.STANDBY),
                  wantsAccess,
                  item -> SecretAccess.tryReveal(call, new ItemKey(namespace, item)),
                  other -> call.isAllowed(null, Addresses.namespace(other)));
          if (isLarge && rights.getsAccess()) {
            call.markSecretRevealed();
          }
          return reader.apply(new SetupReader(state, namespace, secrets, sources, rights));
        };
    Supplier<Uni<Versioned<T>>> work =
        () -> queries.readOnWorker(call, ReadOptions.LINEARIZABLE, read);
    return call.perform(Action.READ, configs).run(isLarge ? () -> limit.run(work) : work);
  }
}
