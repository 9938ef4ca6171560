package dev.muster.protocol.nacos;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.compat.nacos.NacosFields;
import dev.muster.config.item.Content;
import dev.muster.config.transfer.archive.NacosItems;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.Wildcards;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.config.ConfigService;
import dev.muster.service.config.ConfigService.ItemPage;
import dev.muster.service.config.ContentHashService;
import dev.muster.service.config.Item;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lists configurations by page, as Nacos' search does. Omits the content of secrets. */
@Singleton
class ConfigSearch {
  private static final String CURSOR_LISTING = "nacos";
  private static final int PAGE_BYTES_MAX = 16 << 20;

  private final ConfigService configs;

  ConfigSearch(ConfigService configs) {
    this.configs = configs;
  }

  /**
   * Returns a page of the configurations that match {@code dataId}, {@code group}, {@code appName}
   * and {@code type}.
   *
   * @param wildcards whether {@code *} in a data ID or group matches any text
   */
  Uni<Versioned<Map<String, Object>>> search(Call call, NacosFields request, boolean wildcards) {
    for (String filter : List.of("config_tags", "configTags", "configDetail")) {
      if (!request.text(filter).isEmpty()) {
        throw MusterException.invalidParameter(filter, "is not supported");
      }
    }
    NacosPage page = NacosPage.of(request);
    String namespace = request.namespace();
    Predicate<String> dataId = matcher(request.text("dataId"), wildcards);
    Predicate<String> group = matcher(request.text("group", request.text("groupName")), wildcards);
    Predicate<String> app = matcher(request.text("appName"), false);
    List<String> types = List.of(request.text("type", request.text("types")).split(","));
    Predicate<Item> matches =
        item ->
            dataId.test(ConfigId.dataId(item.name()))
                && group.test(ConfigId.group(item.name()))
                && app.test(item.owner())
                && (types.contains("") || types.contains(type(item)));
    return items(call, namespace, false)
        .filter(matches)
        .collect()
        .asList()
        .chain(found ->
            withContent(call, namespace, page.slice(found))
                .chain(
                    items -> Workers.run(true, () -> encode(page, found.size(), items, request))));
  }

  private static Versioned<Map<String, Object>> encode(
      NacosPage page, int total, List<Item> items, NacosFields request) {
    return Versioned.of(
            page.encode(total, items.stream().map(item -> encode(item, request)).toList()))
        .largeIf(true);
  }

  private Uni<List<Item>> withContent(Call call, String namespace, List<Item> page) {
    if (page.isEmpty()) {
      return Uni.createFrom().item(page);
    }
    Limits.requireAtMost(
        "nacos.page", page.stream().mapToLong(Item::size).sum(), PAGE_BYTES_MAX, "bytes");
    Set<String> names = page.stream().map(Item::name).collect(Collectors.toSet());
    return items(call, namespace, true)
        .filter(item -> names.contains(item.name()))
        .select()
        .first(names.size())
        .collect()
        .asList();
  }

  private Multi<Item> items(Call call, String namespace, boolean withContent) {
    return Multi.createBy()
        .repeating()
        .uni(
            AtomicReference<@Nullable String>::new,
            next ->
                configs
                    .page(
                        call,
                        namespace,
                        withContent,
                        new Cursor(CURSOR_LISTING, next.get(), "", RequestLimits.PAGE_ITEMS_MAX))
                    .map(Versioned::get)
                    .invoke(page -> next.set(page.next())))
        .whilst(page -> page.next() != null)
        .onItem()
        .transformToIterable(ItemPage::items)
        .onFailure(NacosErrors.is(ErrorCode.UNKNOWN_NAMESPACE))
        .recoverWithCompletion();
  }

  private static ObjectNode encode(Item item, NacosFields request) {
    String content = item.content();
    return JsonNodeFactory.instance
        .objectNode()
        .put("id", Long.toString(item.revision()))
        .put("dataId", ConfigId.dataId(item.name()))
        .put("group", ConfigId.group(item.name()))
        .put("groupName", ConfigId.group(item.name()))
        .put("content", content)
        .put("md5", content == null ? null : ContentHashService.md5(content))
        .put("tenant", request.tenant())
        .put("namespaceId", request.tenantOrPublic())
        .put("desc", item.description())
        .put("createTime", Instant.parse(item.created()).toEpochMilli())
        .put("modifyTime", Instant.parse(item.modified()).toEpochMilli())
        .put("appName", item.owner())
        .put("type", type(item));
  }

  private static String type(Item item) {
    return NacosItems.type(item.name(), new Content(item.contentType(), Bytes.EMPTY));
  }

  /** An empty pattern matches everything. */
  private static Predicate<String> matcher(String pattern, boolean wildcards) {
    return text ->
        pattern.isEmpty() || (wildcards ? Wildcards.matches(pattern, text) : pattern.equals(text));
  }
}
