package dev.muster.bridge.consul;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.bridge.follow.ServerKeys;
import dev.muster.bridge.remote.RevealedSecrets;
import dev.muster.compat.consul.kv.KeyEdit;
import dev.muster.compat.consul.kv.KeyNames;
import dev.muster.compat.consul.kv.KvLocks;
import dev.muster.config.change.ItemChange;
import dev.muster.outbound.ConsulApi;
import dev.muster.outbound.RemoteResponse;
import dev.muster.outbound.RemoteServer;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import dev.muster.store.core.State;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads the keys of Consul's KV store. Each prefix is read in one request, and so is a single
 * snapshot. A later change shows in the prefix's index, which can be read without the values.
 */
public final class ConsulKeys implements ServerKeys {

  private static final String NAMES = "keys&separator=/";

  private final ConsulApi<RemoteResponse> consul;
  private final List<String> prefixes;
  private final Map<String, String> indexes = new HashMap<>();

  public ConsulKeys(RemoteServer server, String datacenter, List<String> prefixes) {
    this.consul = new ConsulApi<>(server, datacenter);
    this.prefixes = prefixes.isEmpty() ? List.of("") : prefixes;
  }

  @Override
  public Listing list(State state, String namespace) {
    Map<String, ItemChange> changes = new HashMap<>();
    Set<String> locks = new HashSet<>();
    boolean isPartial = false;
    for (String prefix : prefixes) {
      // Unlike a proxy, Muster forbids caching only for the values, and not for the names.
      RemoteResponse response =
          RevealedSecrets.requireNone(
              consul.key(prefix, "recurse"),
              () -> !RevealedSecrets.forbidsCaching(consul.key(prefix, NAMES)));
      indexes.put(prefix, ConsulApi.index(response));
      isPartial |= ConsulApi.isFiltered(response);
      if (ConsulApi.isMissing(response)) {
        continue;
      }
      JsonNode entries = response.json("");
      if (!entries.isArray()) {
        throw response.failure("an unexpected response: check the URL and the type");
      }
      for (JsonNode entry : entries) {
        String item = KeyNames.item(entry.path("Key").asText());
        long flags = entry.path("Flags").bigIntegerValue().longValue();
        if (KvLocks.isLock(entry)) {
          locks.add(item);
        } else {
          byte[] value = Base64.getDecoder().decode(entry.path("Value").asText(""));
          changes.put(item, new ItemChange(item, new KeyEdit(Bytes.wrap(value), flags)));
        }
      }
      Limits.requireAtMost("bridge.keys", changes.size(), KEYS_MAX, "keys");
    }
    return new Listing(List.copyOf(changes.values()), List.of(), locks, isPartial, Map.of());
  }

  @Override
  public boolean hasChanged() {
    for (String prefix : prefixes) {
      String index = ConsulApi.index(consul.key(prefix, NAMES));
      if (index.isEmpty() || !index.equals(indexes.get(prefix))) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean selects(String item) {
    return prefixes.stream().anyMatch(KeyNames.key(item)::startsWith);
  }

  /**
   * Reads the single key. A list silently omits a key that the token may not read, but this request
   * gets 403 for it, so only a deleted key gets 404.
   */
  @Override
  public boolean isDeleted(String item) {
    return ConsulApi.isMissing(consul.key(KeyNames.key(item), "consistent"));
  }
}
