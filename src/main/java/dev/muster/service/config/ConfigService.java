package dev.muster.service.config;

import dev.muster.config.history.Past;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.Property;
import dev.muster.format.Property.ValueKind;
import dev.muster.format.edit.DocumentChoice;
import dev.muster.format.edit.SingleProperty;
import dev.muster.service.Action;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Listing;
import dev.muster.service.NamespaceChecks;
import dev.muster.service.Versioned;
import dev.muster.service.Visibility;
import dev.muster.service.Workers;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.Observation;
import dev.muster.service.watch.ReadOptions;
import dev.muster.service.watch.StateQuery;
import dev.muster.service.watch.Views;
import dev.muster.service.watch.WatchPoint;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.subscription.Subscription;
import dev.muster.subscription.WatchTargets;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads configuration items. */
@Singleton
public class ConfigService {
  private static final String MASK = "********";

  private final BlockingQueries queries;
  private final Views views;
  private final SecretAccess secrets;
  private final DeliveryTracker tracker;

  ConfigService(
      BlockingQueries queries, Views views, SecretAccess secrets, DeliveryTracker tracker) {
    this.views = views;
    this.queries = queries;
    this.secrets = secrets;
    this.tracker = tracker;
  }

  public record ItemPage(
      String namespace,
      List<Item> items,
      @Nullable String next,
      long revision,
      @Nullable Boolean filtered) {}

  public record Metadata(
      String namespace,
      String name,
      String owner,
      String description,
      Map<String, String> labels,
      @Nullable Boolean secret,
      long revision) {}

  public record ItemProperty(
      String namespace,
      String name,
      String key,
      String value,
      String kind,
      int line,
      long revision) {}

  /** A release. Its content is null if the caller already has it. */
  public record ReleaseContent(long number, @Nullable Content content) {}

  /**
   * Returns the content to serve to the caller: the canary if a rollout targets it, decrypted if
   * secret. Records the delivery.
   */
  public Uni<Versioned<ConfigView>> get(
      Call call, ItemKey key, ReadOptions options, Tracking tracking) {
    Path path = key.path();
    StateQuery<ConfigView> query =
        new StateQuery<>() {
          @Override
          public Observation<ConfigView> observe(State state) {
            Node published = find(state, key, path);
            Node selected =
                Rollouts.select(
                    state, key.namespace(), key.name(), published, call.caller().recipient());
            if (selected == null) {
              return Observation.absent(key::notFound);
            }
            Content stored = Content.of(selected);
            if (stored.isEncrypted()) {
              SecretAccess.requireReveal(call, key);
            }
            long version = selected.stat().modifiedRevision();
            return Observation.of(
                    version,
                    () -> {
                      Content content = secrets.decryptIfSecret(call, state, key, stored);
                      if (tracking.delivers()) {
                        long previous =
                            options.known().isEmpty() ? 0 : Collections.max(options.known());
                        tracker.delivered(call, key.namespace(), key.name(), previous, version);
                      }
                      return new ConfigView(content, selected != published);
                    })
                .slowIf(stored.isEncrypted());
          }

          @Override
          public List<WatchPoint> dependencies() {
            return List.of(WatchPoint.subtree(Rollouts.path(key.namespace(), key.name())));
          }
        };
    return call.perform(Action.READ, key.address())
        .run(() ->
            queries.poll(
                call,
                options,
                WatchPoint.node(path),
                tracker.poll(
                    call,
                    tracking.view(),
                    options,
                    known -> WatchTargets.item(path.toString(), known)),
                query));
  }

  public Uni<Versioned<ReleaseContent>> release(
      Call call, ItemKey key, long number, ReadOptions options) {
    return readRelease(
        call,
        key,
        options,
        Long.toString(number),
        state -> Past.find(state, key.namespace(), key.name(), number));
  }

  public Uni<Versioned<ReleaseContent>> releaseAt(
      Call call, ItemKey key, long epochMillis, ReadOptions options) {
    return readRelease(
        call,
        key,
        options,
        "at that time",
        state -> Past.at(state, key.namespace(), key.name(), epochMillis));
  }

  private Uni<Versioned<ReleaseContent>> readRelease(
      Call call,
      ItemKey key,
      ReadOptions options,
      String description,
      Function<State, Past.@Nullable Entry> finder) {
    return read(
        call,
        key,
        options,
        state -> {
          Past.Entry release = finder.apply(state);
          if (release == null || release.release().isDeletion()) {
            String reason =
                release == null
                    ? "has no retained release " + description
                    : "was deleted by release " + release.number();
            throw new MusterException(
                    ErrorCode.UNKNOWN_RELEASE, "Item '" + key.name() + "' " + reason + ".")
                .at(state.revision());
          }
          SecretAccess.guardPast(call, state, key, release);
          Content content =
              options.known().contains(release.revision())
                  ? null
                  : secrets.read(call, state, key, release);
          return Versioned.at(state.revision(), new ReleaseContent(release.number(), content))
              .withVersion(release.revision());
        });
  }

  /** Lists the published items that the caller may read. The content of secrets is left out. */
  public Uni<Versioned<byte[]>> list(
      Call call,
      String namespace,
      ItemFilter filter,
      boolean withContent,
      Cursor cursor,
      ReadOptions options,
      String view,
      Function<ItemPage, byte[]> encode) {
    Path folder = ConfigPages.folder(NamespaceChecks.requireName(namespace), filter.prefix());
    var listing =
        new Listing(call, Addresses.itemPrefix(namespace, filter.prefix()), options.linearizable());
    StateQuery<byte[]> query =
        state -> {
          NamespaceChecks.requireExists(state, namespace);
          Visibility visibility = listing.visibility();
          Node node = state.tree().find(folder);
          long version = state.tree().subtreeRevision(folder);
          Supplier<byte[]> json =
              () -> encode.apply(page(state, namespace, filter, withContent, cursor, visibility));
          boolean isSlow =
              node != null && (visibility.isFiltered() || filter.isSlow(node, withContent));
          if (node == null || filter.isSearch() || visibility.isFiltered()) {
            return Observation.of(version, json).slowIf(isSlow);
          }
          String key = "list\n" + withContent + cursor.limit() + "\n" + cursor;
          return views.observe(key, node, 0, version, isSlow, json);
        };
    return listing
        .start()
        .run(() -> {
          Subscription subscription =
              cursor.after().isEmpty()
                  ? tracker.poll(
                      call,
                      view,
                      options,
                      known -> DeliveryTracker.prefix(namespace, filter.prefix(), known))
                  : Subscription.NONE;
          return queries.poll(call, options, WatchPoint.subtree(folder), subscription, query);
        });
  }

  /** Like {@link #list}, for one page of a whole namespace, without waiting. */
  public Uni<Versioned<ItemPage>> page(
      Call call, String namespace, boolean withContent, Cursor cursor) {
    var all = new ItemFilter("", Map.of(), null, null);
    var listing =
        new Listing(call, Addresses.itemPrefix(NamespaceChecks.requireName(namespace), ""), false);
    Function<State, ItemPage> read =
        state -> {
          NamespaceChecks.requireExists(state, namespace);
          return page(state, namespace, all, withContent, cursor, listing.visibility());
        };
    return listing.start().run(() -> queries.readOnWorker(call, ReadOptions.LOCAL, read));
  }

  private static ItemPage page(
      State state,
      String namespace,
      ItemFilter filter,
      boolean withContent,
      Cursor cursor,
      Visibility visibility) {
    ConfigPages.Page page =
        ConfigPages.page(state, filter.select(namespace, cursor, withContent, visibility));
    return new ItemPage(
        namespace,
        page.items().stream()
            .map(item ->
                Item.of(state, namespace, item.name(), item.node(), item.node(), withContent))
            .toList(),
        page.more() ? cursor.next(page.last()) : null,
        state.tree().subtreeRevision(ConfigPages.folder(namespace, filter.prefix())),
        visibility.flag());
  }

  /** Reads or awaits the names of all items with a prefix. A missing namespace has none. */
  public <R> Uni<Versioned<R>> names(
      Call call,
      String namespace,
      String prefix,
      ReadOptions options,
      Function<List<String>, R> render) {
    Path folder = ConfigPages.folder(NamespaceChecks.requireName(namespace), prefix);
    StateQuery<R> query =
        state ->
            Observation.of(
                    state.tree().subtreeRevision(folder),
                    () ->
                        render.apply(
                            ConfigPages.page(state, namespace, prefix, "", Integer.MAX_VALUE)
                                .items()
                                .stream()
                                .map(ConfigPages.Item::name)
                                .toList()))
                .slowIf(true);
    return call.perform(Action.READ, Addresses.itemPrefix(namespace, prefix))
        .run(() -> queries.poll(call, options, WatchPoint.subtree(folder), query));
  }

  public Uni<Versioned<Metadata>> metadata(Call call, ItemKey key, ReadOptions options) {
    StateQuery<Metadata> query =
        state -> {
          Node item = find(state, key);
          if (item == null) {
            return Observation.absent(key::notFound);
          }
          ItemMetadata stored = ItemMetadata.of(item.attributes());
          long version = item.stat().modifiedRevision();
          return Observation.of(
              version,
              () ->
                  new Metadata(
                      key.namespace(),
                      key.name(),
                      stored.owner(),
                      stored.description(),
                      stored.labels(),
                      stored.isSecret() ? true : null,
                      version));
        };
    return call.perform(Action.READ, key.address())
        .run(() -> queries.poll(call, options, WatchPoint.node(key.path()), query));
  }

  /**
   * Returns a property of the published content.
   *
   * @param masks whether to leave out a secret's value, so that the read reveals only the key
   */
  public Uni<Versioned<ItemProperty>> property(
      Call call,
      ItemKey key,
      String name,
      DocumentChoice document,
      boolean masks,
      ReadOptions options) {
    return read(
        call,
        key,
        options,
        state -> {
          Node item = find(state, key);
          if (item == null) {
            throw key.notFound().at(state.revision());
          }
          Content stored = Content.of(item);
          Optional<Property> match =
              findProperty(
                  state,
                  key.name(),
                  secrets.decryptIfSecret(call, state, key, stored),
                  name,
                  document);
          if (masks && stored.isEncrypted()) {
            call.markSecretsMasked();
            match =
                match.map(at -> new Property(at.key(), MASK, ValueKind.STRING, at.line(), 0, null));
          }
          Property found =
              match.orElseThrow(() ->
                  new MusterException(
                          ErrorCode.UNKNOWN_PROPERTY,
                          "Item '" + key.name() + "' has no property '" + name + "'.")
                      .at(state.revision()));
          long version = item.stat().modifiedRevision();
          String kind = found.kind().name().toLowerCase(Locale.ROOT).replace('_', '-');
          return Versioned.at(
                  state.revision(),
                  new ItemProperty(
                      key.namespace(),
                      key.name(),
                      found.key(),
                      found.value(),
                      kind,
                      found.line(),
                      version))
              .withVersion(version)
              .largeIf(found.value().length() > Workers.INLINE_BYTES_MAX);
        });
  }

  private static Optional<Property> findProperty(
      State state, String item, Content content, String name, DocumentChoice document) {
    Format format = content.format(item);
    if (!format.isStructured()) {
      throw new MusterException(
              ErrorCode.UNSUPPORTED_FORMAT,
              "Item '" + item + "' is " + content.type() + ", which has no properties.")
          .with("format", format.contentType())
          .at(state.revision());
    }
    try {
      return document
          .forKey(content.documents(item), name)
          .flatMap(found -> SingleProperty.get(found, name));
    } catch (FormatException e) {
      throw new MusterException(ErrorCode.UNSUPPORTED_FORMAT, String.valueOf(e.getMessage()))
          .with("problems", e.problems())
          .at(state.revision());
    }
  }

  /** Reads on a worker, because the reader may decrypt and parse. */
  private <T> Uni<Versioned<T>> read(
      Call call, ItemKey key, ReadOptions options, Function<State, Versioned<T>> reader) {
    key.path(); // Validates the name.
    return call.perform(Action.READ, key.address())
        .run(() ->
            queries
                .state(call, options)
                .invoke(state -> NamespaceChecks.requireExists(state, key.namespace()))
                .flatMap(state -> Workers.offload(() -> reader.apply(state))));
  }

  private static @Nullable Node find(State state, ItemKey key) {
    return find(state, key, key.path());
  }

  private static @Nullable Node find(State state, ItemKey key, Path path) {
    Node item = Configs.asItem(state.tree().find(path));
    if (item == null) {
      NamespaceChecks.requireExists(state, key.namespace());
    }
    return item;
  }
}
