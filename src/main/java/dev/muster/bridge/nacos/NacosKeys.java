package dev.muster.bridge.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.bridge.follow.KeyProblem;
import dev.muster.bridge.follow.RemoteKeys;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.BundleChanges;
import dev.muster.config.transfer.InvalidFiles;
import dev.muster.config.transfer.TransferLimits;
import dev.muster.config.transfer.archive.NacosItems;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteResponse;
import dev.muster.outbound.RemoteServer;
import dev.muster.service.config.ContentHashService;
import dev.muster.store.core.Limits;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Reads the configurations of a Nacos namespace through the v1 HTTP API, and converts them as an
 * import would.
 *
 * <p>A new configuration is detected by the total count. An edit or a deletion is detected by
 * sending Nacos the hashes of the contents, as its own clients do.
 */
public final class NacosKeys implements RemoteKeys {
  private static final int PAGE_SIZE = 200;
  private static final int HASHES_PER_POLL_MAX = 1_000;
  private static final int LIST_ATTEMPTS_MAX = 3;

  private final RemoteServer server;
  private final String tenant;
  private final List<String> prefixes;

  /**
   * The name and content hash of each selected configuration, in the format of a listener request.
   */
  private final List<String> listenerEntries = new ArrayList<>();

  /** The number of configurations at the last listing, including those that are not selected. */
  private int total;

  public NacosKeys(RemoteServer server, String remoteNamespace, List<String> prefixes) {
    this.server = server;
    this.tenant = remoteNamespace.equals("public") ? "" : remoteNamespace;
    this.prefixes = prefixes;
  }

  @Override
  public Listing list(State state, String namespace) {
    for (int attempt = 0; attempt < LIST_ATTEMPTS_MAX; attempt++) {
      var builder = new Bundle.Builder();
      if (readPages(builder)) {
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
            false);
      }
    }
    throw new RemoteException("The pages of Nacos's configurations do not add up to their total");
  }

  /**
   * Adds the selected configurations of all pages to the bundle. Returns false if the pages do not
   * add up to the total, as happens when the list changes between two pages.
   */
  private boolean readPages(Bundle.Builder bundle) {
    listenerEntries.clear();
    Set<String> names = new HashSet<>();
    long bytes = 0;
    for (int number = 1; ; number++) {
      RemoteResponse page = page(number, PAGE_SIZE);
      total = page.json("/totalCount").asInt();
      Limits.requireAtMost("bridge.keys", total, KEYS_MAX, "keys");
      int before = names.size();
      for (JsonNode config : page.json("").path("pageItems")) {
        String name =
            NacosItems.name(config.path("group").asText(), config.path("dataId").asText());
        boolean isNew = names.add(name);
        if (isNew && selects(name)) {
          bytes += add(bundle, name, config);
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
  private int add(Bundle.Builder bundle, String name, JsonNode config) {
    // A page may omit the content, or have the ciphertext of a secret. Both need a separate read.
    byte[] content =
        config.hasNonNull("content") && !NacosItems.isEncrypted(name)
            ? config.path("content").asText().getBytes(UTF_8)
            : get(name).bytes();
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
            + (tenant.isEmpty() ? "\1" : "\2" + tenant + "\1"));
    return content.length;
  }

  @Override
  public boolean hasChanged() {
    if (page(1, 1).json("/totalCount").asInt() != total) {
      return true;
    }
    for (int from = 0; from < listenerEntries.size(); from += HASHES_PER_POLL_MAX) {
      List<String> batch =
          listenerEntries.subList(
              from, Math.min(listenerEntries.size(), from + HASHES_PER_POLL_MAX));
      RemoteResponse changed =
          server.sendForm(
              "POST",
              RemoteServer.encode("/v1/cs/configs/listener?tenant=%s", tenant),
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

  private RemoteResponse page(int number, int size) {
    return server.get(
        "/v1/cs/configs?search=accurate&dataId=&group=&tenant=%s&pageNo=%s&pageSize=%s",
        tenant, number, size);
  }

  private RemoteResponse get(String item) {
    int slash = item.indexOf('/');
    return server.get(
        "/v1/cs/configs?group=%s&dataId=%s&tenant=%s",
        slash < 0 ? NacosItems.DEFAULT_GROUP : item.substring(0, slash),
        item.substring(slash + 1),
        tenant);
  }
}
