package dev.muster.protocol.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.compat.nacos.NacosFields;
import dev.muster.config.delivery.Watchlist.Difference;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.transfer.archive.NacosItems;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.config.BatchPollService;
import dev.muster.service.config.BatchPollService.Changes;
import dev.muster.service.config.ConfigService;
import dev.muster.service.config.ConfigView;
import dev.muster.service.config.ContentHashService;
import dev.muster.service.config.ContentHashService.ContentHash;
import dev.muster.service.config.DirectWrite;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.PublishService;
import dev.muster.service.config.Tracking;
import dev.muster.service.namespace.DefaultNamespaces;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The configuration operations that gRPC and HTTP share. */
@Singleton
class ConfigOperations {
  private final ConfigService configs;
  private final PublishService publisher;
  private final ContentHashService hashes;
  private final BatchPollService polls;
  private final DefaultNamespaces namespaces;

  ConfigOperations(
      ConfigService configs,
      PublishService publisher,
      ContentHashService hashes,
      BatchPollService polls,
      DefaultNamespaces namespaces) {
    this.configs = configs;
    this.publisher = publisher;
    this.hashes = hashes;
    this.polls = polls;
    this.namespaces = namespaces;
  }

  record ConfigText(String content, String type, String md5, boolean canary) {
    Map<String, Object> toJson() {
      return Map.of("content", content, "contentType", type, "md5", md5, "beta", canary);
    }
  }

  /**
   * The result of comparing a client's hashes with the server's.
   *
   * @param revisions the current revision of each configuration that the client may read
   */
  record HashComparison(List<ConfigId> changed, Map<ConfigId, Long> revisions) {}

  Uni<Versioned<ConfigText>> get(Call call, NacosFields request) {
    ItemKey key = ConfigId.of(request).key();
    return configs
        .get(call, key, ReadOptions.LOCAL, new Tracking("", true))
        .onFailure(NacosErrors.is(ErrorCode.UNKNOWN_NAMESPACE))
        .transform(unknown -> key.notFound())
        .flatMap(result -> {
          boolean large = result.get().content().data().length() > Workers.INLINE_BYTES_MAX;
          return Workers.run(large, () -> result.map(view -> text(key, view)).largeIf(large));
        });
  }

  Uni<Versioned<ConfigService.Metadata>> metadata(Call call, ConfigId id) {
    return configs
        .metadata(call, id.key(), ReadOptions.LOCAL)
        .onFailure(NacosErrors.is(ErrorCode.UNKNOWN_NAMESPACE))
        .transform(unknown -> id.key().notFound());
  }

  /** Reads or awaits the keys of the configurations that match a pattern. */
  Uni<Versioned<Set<String>>> keys(Call call, FuzzyPattern pattern, ReadOptions options) {
    return configs.names(
        call, pattern.namespace(), pattern.itemFolder(), options, pattern::configKeys);
  }

  /**
   * Publishes a configuration, on the condition that it has the hash {@code casMd5} if one is
   * given.
   */
  Uni<?> publish(Call call, NacosFields request, NacosFields options, String casMd5) {
    ItemKey key = ConfigId.of(request).key();
    requireNoGrayRelease(options::text);
    if (!options.text("encryptedDataKey").isEmpty()) {
      throw MusterException.invalidParameter(
          "encryptedDataKey",
          "is not supported. Remove the client's encryption plugin: Muster encrypts cipher- items itself");
    }
    byte[] content = request.required("content").getBytes(UTF_8);
    String declared = options.text("type", "text").toLowerCase(Locale.ROOT);
    var metadata =
        new MetadataChange(
            emptyToNull(options.text("appName")),
            emptyToNull(options.text("desc")),
            null,
            NacosItems.isEncrypted(key.name()) ? true : null);
    return namespaces
        .ensureIfPermitted(call, key.namespace())
        .chain(() -> precondition(call, key, casMd5))
        .flatMap(condition ->
            Workers.run(
                    content.length > Workers.INLINE_BYTES_MAX,
                    () -> contentType(call, key, declared, content))
                .chain(type ->
                    publisher.publish(
                        call,
                        new DirectWrite(key, condition),
                        type,
                        Bytes.wrap(content),
                        metadata)))
        .onFailure(NacosErrors.is(ErrorCode.ALREADY_EXISTS))
        .transform(exists ->
            new MusterException(
                ErrorCode.REVISION_CONFLICT,
                "casMd5 does not match the current content. Read it again and retry."));
  }

  /** Removes a configuration. Succeeds if it does not exist. */
  Uni<?> remove(Call call, NacosFields request) {
    requireNoGrayRelease(request::text);
    if (request.flag("beta", false)) {
      throw grayRelease("beta");
    }
    return publisher
        .delete(call, new DirectWrite(ConfigId.of(request).key(), new Precondition.None()))
        .onFailure(NacosErrors.isAbsent(ErrorCode.UNKNOWN_ITEM))
        .recoverWithNull();
  }

  /** Finds the configurations whose content does not have the entry's {@code md5}. */
  Uni<HashComparison> compare(Call call, List<NacosFields> entries) {
    Map<ConfigId, String> known = new LinkedHashMap<>();
    entries.forEach(entry -> known.put(ConfigId.of(entry), entry.text("md5")));
    return hashes
        .hash(call, known.keySet().stream().map(ConfigId::key).toList(), ReadOptions.LOCAL)
        .map(current -> {
          var result = new HashComparison(new ArrayList<>(), new HashMap<>());
          known.forEach((id, md5) -> {
            ContentHash hash = current.get().get(id.key());
            if (hash != null) {
              result.revisions.put(id, hash.revision());
              // A binary item has no hash. Reporting it as changed would make the client
              // refetch forever.
              if (hash.md5() != null && !md5.equals(hash.md5())) {
                result.changed.add(id);
              }
            }
          });
          return result;
        });
  }

  /**
   * Waits until a revision differs from the known one and returns the new revisions. Returns an
   * empty map on timeout.
   */
  Uni<Map<ConfigId, Long>> awaitChange(Call call, Map<ConfigId, Long> known, Duration timeout) {
    SortedMap<Path, Long> revisions = new TreeMap<>();
    known.forEach((id, revision) -> revisions.merge(id.key().path(), revision, Math::min));
    var ids = known.keySet().stream().collect(Collectors.groupingBy(ConfigId::key));
    return polls
        .await(
            call,
            new BatchPollService.Items(revisions, false, null),
            List.of(),
            ReadOptions.LOCAL.waitingFor(List.of(), timeout))
        .map(results -> {
          Map<ConfigId, Long> changed = new LinkedHashMap<>();
          for (Difference item :
              Objects.requireNonNullElse(results.get().own().value(), Changes.NONE).items()) {
            ids.getOrDefault(new ItemKey(item.namespace(), item.name()), List.of())
                .forEach(id -> changed.put(id, item.revision()));
          }
          return changed;
        });
  }

  /** Rejects a gray release. Ignoring its targeting would publish it to all clients. */
  static void requireNoGrayRelease(UnaryOperator<String> parameters) {
    for (String name : List.of("betaIps", "tag", "grayName")) {
      if (!parameters.apply(name).isEmpty()) {
        throw grayRelease(name);
      }
    }
  }

  private static MusterException grayRelease(String parameter) {
    return MusterException.invalidParameter(
        parameter, "is not supported. Use a Muster rollout instead");
  }

  /**
   * Infers the content type. Content is parsed only if the caller has a permission on the item,
   * since any other caller is about to be denied.
   */
  private static String contentType(Call call, ItemKey key, String declared, byte[] content) {
    return call.isAllowed(null, key.address())
        ? NacosItems.contentType(declared, key.name(), content)
        : Content.TYPE_DEFAULT;
  }

  /**
   * Converts {@code casMd5} to a precondition. As in Nacos, any hash can create a configuration
   * that does not exist.
   */
  private Uni<Precondition> precondition(Call call, ItemKey key, String md5) {
    if (md5.isEmpty()) {
      return Uni.createFrom().item(new Precondition.None());
    }
    return hashes
        .hash(call, List.of(key), ReadOptions.LINEARIZABLE)
        .map(current -> {
          ContentHash hash = Objects.requireNonNull(current.get().get(key));
          return md5.equals(hash.md5())
              ? new Precondition.Modified(hash.revision())
              : new Precondition.Absent();
        });
  }

  private static ConfigText text(ItemKey key, ConfigView view) {
    String text = view.content().text();
    if (text == null) {
      throw new MusterException(
          ErrorCode.UNSUPPORTED_FORMAT,
          "Item '" + key.name() + "' is binary. Nacos clients can only read text.");
    }
    return new ConfigText(
        text,
        NacosItems.type(key.name(), view.content()),
        ContentHashService.md5(text),
        view.canary());
  }

  private static @Nullable String emptyToNull(String text) {
    return text.isEmpty() ? null : text;
  }
}
