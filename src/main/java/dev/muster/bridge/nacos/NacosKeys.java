package dev.muster.bridge.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.bridge.follow.KeyProblem;
import dev.muster.bridge.follow.ServerKeys;
import dev.muster.bridge.remote.RevealedSecrets;
import dev.muster.config.item.Configs;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.BundleChanges;
import dev.muster.config.transfer.InvalidFiles;
import dev.muster.config.transfer.TransferLimits;
import dev.muster.config.transfer.archive.NacosItems;
import dev.muster.outbound.HttpApi;
import dev.muster.outbound.NacosApi;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteResponse;
import dev.muster.outbound.RemoteServer;
import dev.muster.service.config.ContentHashService;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Reads the configurations of a Nacos namespace through the v1 or v3 HTTP API, and converts them as
 * an import would.
 *
 * <p>In v1, a new configuration is detected by the total count, and an edit or a deletion by
 * sending Nacos the hashes of the contents, as its own clients do. The pages of v3 have the hashes
 * but no contents, so they are read again and compared.
 */
public final class NacosKeys implements ServerKeys, DubboMappings.Nacos {
  private static final int PAGE_SIZE = 200;
  private static final int HASHES_PER_POLL_MAX = 1_000;
  private static final int LIST_ATTEMPTS_MAX = 3;

  private final NacosApi<RemoteResponse> server;
  private final List<String> prefixes;

  /**
   * The name and content hash of each selected configuration, in the format of a listener request.
   */
  private final List<String> listenerEntries = new ArrayList<>();

  /** The number of configurations at the last listing, including those that are not selected. */
  private int total;

  /** The {@link #fingerprint} of each configuration at the last listing. */
  private final Set<String> fingerprints = new HashSet<>();

  public NacosKeys(
      RemoteServer server, String credential, String remoteNamespace, List<String> prefixes) {
    this.server = new NacosApi<>(server, credential, remoteNamespace);
    this.prefixes = prefixes;
  }

  @Override
  public Listing list(State state, String namespace) {
    for (int attempt = 0; attempt < LIST_ATTEMPTS_MAX; attempt++) {
      var builder = new Bundle.Builder();
      if (readPages(state, namespace, builder)) {
        Bundle bundle = InvalidFiles.keep(state, namespace, builder.build("Nacos"));
        List<KeyProblem> rejected = new ArrayList<>();
        bundle.problems().forEach(at -> rejected.add(new KeyProblem(at.file(), at.message())));
        bundle
            .skipped()
            .forEach(at -> rejected.add(new KeyProblem(at.file(), "It " + at.why() + ".")));
        return new Listing(
            BundleChanges.of(state, namespace, "", bundle, BundleChanges.Mode.MERGE),
            rejected,
            Set.of(),
            false,
            Map.of());
      }
    }
    throw new RemoteException("The pages of Nacos's configurations do not add up to their total");
  }

  @Override
  public Listing mergeAndList(State state, String namespace, Predicate<String> isEdited) {
    page(1, 1); // Finds out which API the server has.
    var mappings = DubboMappings.merge(state, namespace, isEdited.and(this::selects), this);
    Listing listing = list(state, namespace);
    List<KeyProblem> problems = new ArrayList<>(listing.rejected());
    problems.addAll(mappings.problems);
    return new Listing(listing.changes(), problems, Set.of(), false, mappings.merged);
  }

  @Override
  public String read(String item) {
    RemoteResponse response = get(item);
    return response.isMissing() ? "" : new String(server.content(response), UTF_8);
  }

  @Override
  public void replace(String item, String before, String after) {
    server
        .send(
            "POST",
            path(item),
            HttpApi.FORM,
            RemoteServer.encode("content=%s", after),
            before.isEmpty() ? Map.of() : Map.of("casMd5", ContentHashService.md5(before)))
        .requireSuccess();
  }

  /**
   * Adds the selected configurations of all pages to the bundle. Returns false if the pages do not
   * add up to the total, as happens when the list changes between two pages.
   */
  private boolean readPages(State state, String namespace, Bundle.Builder bundle) {
    fingerprints.clear();
    listenerEntries.clear();
    Set<String> names = new HashSet<>();
    long bytes = 0;
    for (int number = 1; ; number++) {
      JsonNode page = page(number, PAGE_SIZE);
      total = page.path("totalCount").asInt();
      Limits.requireAtMost("bridge.keys", total, KEYS_MAX, "keys");
      int before = names.size();
      for (JsonNode config : page.path("pageItems")) {
        String name = name(config);
        fingerprints.add(fingerprint(config));
        boolean isNew = names.add(name);
        if (isNew && selects(name)) {
          bytes += add(bundle, name, config, content(state, namespace, config));
          Limits.requireAtMost(
              "bridge.keys.bytes", bytes, TransferLimits.CONTENTS_BYTES_MAX, "bytes");
        }
      }
      if (names.size() >= total || names.size() == before) {
        return names.size() == total;
      }
    }
  }

  /**
   * Adds a configuration to the bundle, remembers its hash, and returns the size of its content.
   */
  private int add(Bundle.Builder bundle, String name, JsonNode config, byte[] content) {
    bundle.add(
        name,
        NacosItems.item(
            name,
            content,
            config.path("type").asText("").toLowerCase(Locale.ROOT),
            config.path("appName").asText(""),
            config.path("desc").asText("")));
    listenerEntries.add(
        String.join(
                "\2",
                config.path("dataId").asText(),
                config.path("group").asText(),
                ContentHashService.md5(new String(content, UTF_8)))
            + (server.tenant().isEmpty() ? "\1" : "\2" + server.tenant() + "\1"));
    return content.length;
  }

  /**
   * Returns a listed configuration's content. A page may omit it, or have the ciphertext of a
   * secret. It is then taken from the item if that has the listed hash, or else read separately.
   */
  private byte[] content(State state, String namespace, JsonNode config) {
    String name = name(config);
    if (!NacosItems.isEncrypted(name)) {
      if (config.hasNonNull("content")) {
        return config.path("content").asText().getBytes(UTF_8);
      }
      byte[] stored = stored(state, namespace, name);
      if (ContentHashService.md5(new String(stored, UTF_8)).equals(config.path("md5").asText())) {
        return stored;
      }
      // Muster lists a secret without its hash.
      return server.content(
          RevealedSecrets.requireNone(get(name), () -> !config.hasNonNull("md5")));
    }
    return server.content(get(name));
  }

  private static byte[] stored(State state, String namespace, String item) {
    try {
      Node node = Configs.find(state, namespace, item);
      return node == null ? new byte[0] : node.data().array();
    } catch (IllegalArgumentException invalidName) {
      return new byte[0];
    }
  }

  private static String name(JsonNode config) {
    return NacosItems.name(NacosApi.group(config), config.path("dataId").asText());
  }

  private static String fingerprint(JsonNode config) {
    return name(config) + " " + config.path("md5").asText();
  }

  @Override
  public boolean hasChanged() {
    if (page(1, 1).path("totalCount").asInt() != total) {
      return true;
    }
    if (server.isV3()) {
      return IntStream.rangeClosed(1, (total + PAGE_SIZE - 1) / PAGE_SIZE)
          .boxed()
          .flatMap(number -> page(number, PAGE_SIZE).path("pageItems").valueStream())
          .anyMatch(config -> !fingerprints.contains(fingerprint(config)));
    }
    for (int from = 0; from < listenerEntries.size(); from += HASHES_PER_POLL_MAX) {
      List<String> batch =
          listenerEntries.subList(
              from, Math.min(listenerEntries.size(), from + HASHES_PER_POLL_MAX));
      RemoteResponse changed =
          server.postForm(
              RemoteServer.encode("/v1/cs/configs/listener?tenant=%s", server.tenant()),
              RemoteServer.encode("Listening-Configs=%s", String.join("", batch)));
      // Nacos names the changed configurations in a header after a short poll, and in the body
      // after a long poll.
      if (changed.status() != 200
          || !changed.header("Probe-Modify-Response-New").isBlank()
          || !new String(changed.bytes(), UTF_8).isBlank()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean selects(String item) {
    return prefixes.isEmpty() || prefixes.stream().anyMatch(item::startsWith);
  }

  @Override
  public boolean isDeleted(String item) {
    return get(item).isMissing();
  }

  /** Returns a page, which has a {@code totalCount} and its {@code pageItems}. */
  private JsonNode page(int number, int size) {
    RemoteResponse response = server.configPage(number, size);
    server.data(response, "/totalCount"); // Fails for another product's response.
    return server.data(response, "");
  }

  private RemoteResponse get(String item) {
    return server.send("GET", path(item), "");
  }

  private String path(String item) {
    int slash = item.indexOf('/');
    return server.configPath(
        slash < 0 ? NacosItems.DEFAULT_GROUP : item.substring(0, slash), item.substring(slash + 1));
  }
}
