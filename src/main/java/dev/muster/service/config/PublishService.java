package dev.muster.service.config;

import dev.muster.config.WriteResult;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.request.RequiredCanary;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.NewItemNames;
import dev.muster.format.edit.DocumentChoice;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import dev.muster.service.WriteOptions;
import dev.muster.store.core.Bytes;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.subscription.Protocols;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** Writes single configuration items. A write through the REST API is checked for harm first. */
@Singleton
public class PublishService {
  private final ReplicatedStore store;
  private final DirectChanges items;
  private final PublishWarnings warnings;

  PublishService(ReplicatedStore store, DirectChanges items, PublishWarnings warnings) {
    this.store = store;
    this.items = items;
    this.warnings = warnings;
  }

  /** Creates or replaces an item. For {@link Content#TYPE_DEFAULT}, the name decides the type. */
  public Uni<Versioned<ItemWritten>> publish(
      Call call,
      ItemKey key,
      String type,
      Bytes data,
      MetadataChange metadata,
      Precondition precondition,
      WriteOptions options) {
    return write(
        call,
        Action.CONFIG_PUT,
        key,
        options,
        false,
        writer -> {
          if (call.protocol().equals(Protocols.REST)
              && Configs.find(store.local(), key.namespace(), key.name()) == null) {
            NewItemNames.checkNew(key.name());
          }
          return revealing(call, key, writer)
              .put(
                  key.namespace(),
                  key.name(),
                  Content.of(type, key.name(), data),
                  metadata,
                  call.publication(options),
                  precondition);
        });
  }

  /** Applies a JSON merge patch. */
  public Uni<Versioned<ItemWritten>> patch(
      Call call,
      ItemKey key,
      byte[] patch,
      DocumentChoice document,
      Precondition precondition,
      WriteOptions options) {
    return write(
        call,
        Action.CONFIG_PUT,
        key,
        options,
        true,
        writer ->
            revealing(call, key, writer)
                .patch(
                    key.namespace(),
                    key.name(),
                    patch,
                    document,
                    call.publication(options),
                    precondition));
  }

  public Uni<Versioned<ItemWritten>> setProperty(
      Call call,
      ItemKey key,
      String name,
      String value,
      DocumentChoice document,
      Precondition precondition,
      WriteOptions options) {
    return write(
        call,
        Action.PROPERTY_PUT,
        key,
        options,
        false,
        writer ->
            revealing(call, key, writer)
                .setProperty(
                    key.namespace(),
                    key.name(),
                    name,
                    value,
                    document,
                    call.publication(options),
                    precondition));
  }

  public Uni<Versioned<ItemWritten>> removeProperty(
      Call call,
      ItemKey key,
      String name,
      DocumentChoice document,
      Precondition precondition,
      WriteOptions options) {
    return write(
        call,
        Action.PROPERTY_DELETE,
        key,
        options,
        false,
        writer ->
            revealing(call, key, writer)
                .removeProperty(
                    key.namespace(),
                    key.name(),
                    name,
                    document,
                    call.publication(options),
                    precondition));
  }

  public Uni<Versioned<ItemWritten>> setMetadata(
      Call call,
      ItemKey key,
      MetadataChange metadata,
      Precondition precondition,
      WriteOptions options) {
    return write(
        call,
        Action.METADATA_PUT,
        key,
        options,
        false,
        writer ->
            writer.setMetadata(
                key.namespace(), key.name(), metadata, call.publication(options), precondition));
  }

  /** Publishes an earlier release as a new one. */
  public Uni<Versioned<ItemWritten>> rollBack(
      Call call, ItemKey key, long release, Precondition precondition, WriteOptions options) {
    // The release may be stored under one of the item's former names.
    Predicate<String> mayReveal =
        item -> SecretAccess.tryReveal(call, new ItemKey(key.namespace(), item));
    return write(
        call,
        Action.CONFIG_RESTORE,
        key,
        options,
        false,
        writer ->
            writer
                .with(changeSet -> changeSet.withReveal(mayReveal))
                .rollback(
                    key.namespace(), key.name(), release, call.publication(options), precondition));
  }

  public Uni<Versioned<Deleted>> delete(
      Call call, ItemKey key, Precondition precondition, WriteOptions options) {
    WriteReport report = report(call, key, options);
    return call.perform(Action.CONFIG_DELETE, key.address())
        .auditing(options)
        .submit(
            () ->
                writer(call, options, report)
                    .delete(key.namespace(), key.name(), call.publication(options), precondition),
            result -> report.deleted(key, result));
  }

  private Uni<Versioned<ItemWritten>> write(
      Call call,
      Action action,
      ItemKey key,
      WriteOptions options,
      boolean isPatch,
      Function<DirectChanges, CompletionStage<WriteResult>> write) {
    WriteReport report = report(call, key, options);
    return call.perform(action, key.address())
        .auditing(options)
        .submit(
            () -> write.apply(writer(call, options, report)),
            result -> report.written(key, result, isPatch));
  }

  private WriteReport report(Call call, ItemKey key, WriteOptions options) {
    return new WriteReport(call, options, store.local(), key.namespace(), warnings);
  }

  /** Returns a writer with the call's fences. Other products' clients cannot allow a harm. */
  private DirectChanges writer(Call call, WriteOptions options, WriteReport report) {
    boolean isChecked = call.protocol().equals(Protocols.REST);
    DirectChanges writer =
        call.fenced(items, items::withStore)
            .with(changeSet -> isChecked ? changeSet.withInitiator(report) : changeSet.unchecked());
    if (options.endsRollouts()) {
      writer = writer.with(changeSet -> changeSet.withEndsRollouts(true));
    }
    return options.skipsCanary() ? writer : writer.withPolicy(RequiredCanary::checkDirectWrite);
  }

  private static DirectChanges revealing(Call call, ItemKey key, DirectChanges writer) {
    return SecretAccess.tryReveal(call, key) ? writer.withRevealPermission() : writer;
  }
}
