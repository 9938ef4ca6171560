package dev.muster.service.config;

import dev.muster.config.WriteResult;
import dev.muster.config.change.DirectChanges;
import dev.muster.config.change.request.RequiredCanary;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.NewItemNames;
import dev.muster.config.item.Publication;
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
import java.util.function.BiFunction;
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
      Call call, DirectWrite write, String type, Bytes data, MetadataChange metadata) {
    Edit edit =
        (writer, namespace, item, publication, expected) -> {
          if (call.protocol().equals(Protocols.REST)
              && Configs.find(store.local(), namespace, item) == null) {
            NewItemNames.checkNew(item);
          }
          return revealing(call, write, writer)
              .put(namespace, item, Content.of(type, item, data), metadata, publication, expected);
        };
    return submit(call, Action.CONFIG_PUT, write, false, edit);
  }

  /** Applies a JSON merge patch. */
  public Uni<Versioned<ItemWritten>> patch(
      Call call, DirectWrite write, byte[] patch, DocumentChoice document) {
    Edit edit =
        (writer, namespace, item, publication, expected) ->
            revealing(call, write, writer)
                .patch(namespace, item, patch, document, publication, expected);
    return submit(call, Action.CONFIG_PUT, write, true, edit);
  }

  public Uni<Versioned<ItemWritten>> setProperty(
      Call call, DirectWrite write, String name, String value, DocumentChoice document) {
    Edit edit =
        (writer, namespace, item, publication, expected) ->
            revealing(call, write, writer)
                .setProperty(namespace, item, name, value, document, publication, expected);
    return submit(call, Action.PROPERTY_PUT, write, false, edit);
  }

  public Uni<Versioned<ItemWritten>> removeProperty(
      Call call, DirectWrite write, String name, DocumentChoice document) {
    Edit edit =
        (writer, namespace, item, publication, expected) ->
            revealing(call, write, writer)
                .removeProperty(namespace, item, name, document, publication, expected);
    return submit(call, Action.PROPERTY_DELETE, write, false, edit);
  }

  public Uni<Versioned<ItemWritten>> setMetadata(
      Call call, DirectWrite write, MetadataChange metadata) {
    Edit edit =
        (writer, namespace, item, publication, expected) ->
            writer.setMetadata(namespace, item, metadata, publication, expected);
    return submit(call, Action.METADATA_PUT, write, false, edit);
  }

  /** Publishes an earlier release as a new one. */
  public Uni<Versioned<ItemWritten>> rollBack(Call call, DirectWrite write, long release) {
    // The release may be stored under one of the item's former names.
    Predicate<String> mayReveal =
        item -> SecretAccess.tryReveal(call, new ItemKey(write.key().namespace(), item));
    Edit edit =
        (writer, namespace, item, publication, expected) ->
            writer
                .with(changeSet -> changeSet.withReveal(mayReveal))
                .rollback(namespace, item, release, publication, expected);
    return submit(call, Action.CONFIG_RESTORE, write, false, edit);
  }

  public Uni<Versioned<Deleted>> delete(Call call, DirectWrite write) {
    return submit(
        call,
        Action.CONFIG_DELETE,
        write,
        DirectChanges::delete,
        (report, result) -> report.deleted(write.key(), result));
  }

  /** One of the writes of {@link DirectChanges}, with the arguments that all of them have. */
  private interface Edit {
    CompletionStage<WriteResult> apply(
        DirectChanges writer,
        String namespace,
        String item,
        Publication publication,
        Precondition expected);
  }

  private Uni<Versioned<ItemWritten>> submit(
      Call call, Action action, DirectWrite write, boolean isPatch, Edit edit) {
    return submit(
        call,
        action,
        write,
        edit,
        (report, result) -> report.written(write.key(), result, isPatch));
  }

  private <T> Uni<Versioned<T>> submit(
      Call call,
      Action action,
      DirectWrite write,
      Edit edit,
      BiFunction<WriteReport, WriteResult, Versioned<T>> respond) {
    ItemKey key = write.key();
    WriteOptions options = write.options();
    var report = new WriteReport(call, options, store.local(), key.namespace(), warnings);
    return call.perform(action, key.address())
        .auditing(options)
        .submit(
            () ->
                edit.apply(
                    writer(call, options, report),
                    key.namespace(),
                    key.name(),
                    call.publication(options),
                    write.precondition()),
            result -> respond.apply(report, result));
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

  private static DirectChanges revealing(Call call, DirectWrite write, DirectChanges writer) {
    return SecretAccess.tryReveal(call, write.key()) ? writer.withRevealPermission() : writer;
  }
}
