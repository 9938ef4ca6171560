package dev.muster.service.config;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;

/** Hashes items for protocols whose clients identify a version by its content. */
@Singleton
public class ContentHashService {
  private static final int CACHED_HASHES_MAX = 20_000;

  private final BlockingQueries queries;
  private final SecretAccess secrets;

  /** Keyed by node identity, so a release is hashed once for all clients. */
  private final Cache<Node, ContentHash> cache =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumSize(CACHED_HASHES_MAX)
          .build();

  ContentHashService(BlockingQueries queries, SecretAccess secrets) {
    this.queries = queries;
    this.secrets = secrets;
  }

  /**
   * The version of an item that a caller would be served.
   *
   * @param md5 the hash of its text; empty if the item is absent, null if it is binary
   */
  public record ContentHash(long revision, @Nullable String md5) {
    static final ContentHash ABSENT = new ContentHash(Versioned.ABSENT, "");
  }

  public static String md5(String text) {
    return DigestUtils.md5Hex(text);
  }

  /**
   * Hashes items, with canaries applied and secrets decrypted. Items that the caller may not read
   * are left out, so that they do not block updates to the others. Fails if that leaves none.
   */
  public Uni<Versioned<Map<ItemKey, ContentHash>>> hash(
      Call call, List<ItemKey> keys, ReadOptions options) {
    return call.perform(Action.BROWSE, Address.ALL)
        .run(() -> queries.readOnWorker(call, options, state -> hashReadable(call, state, keys)));
  }

  private Map<ItemKey, ContentHash> hashReadable(Call call, State state, List<ItemKey> keys) {
    Map<ItemKey, ContentHash> hashes = new HashMap<>();
    MusterException denial = null;
    for (ItemKey key : keys) {
      try {
        hashes.put(key, hashItem(call, state, key));
      } catch (MusterException error) {
        if (error.code() != ErrorCode.NOT_ALLOWED) {
          throw error;
        }
        denial = error;
      }
    }
    if (denial != null && hashes.isEmpty()) {
      throw denial;
    }
    return hashes;
  }

  private ContentHash hashItem(Call call, State state, ItemKey key) {
    call.require(Verb.READ, key.address());
    Node published = Configs.find(state, key.namespace(), key.name());
    Node selected =
        Rollouts.select(state, key.namespace(), key.name(), published, call.caller().recipient());
    if (selected == null) {
      return ContentHash.ABSENT;
    }
    Content stored = Content.of(selected);
    if (stored.isEncrypted()) {
      SecretAccess.requireReveal(call, key);
    }
    return cache.get(
        selected,
        node -> {
          String text = secrets.decryptIfSecret(call, state, key, stored).text();
          return new ContentHash(node.stat().modifiedRevision(), text == null ? null : md5(text));
        });
  }
}
