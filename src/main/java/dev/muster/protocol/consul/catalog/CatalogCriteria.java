package dev.muster.protocol.consul.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.compat.consul.GoFields;
import dev.muster.compat.consul.GoJson;
import dev.muster.compat.consul.agent.ServiceEntry;
import dev.muster.protocol.consul.filter.FilterParser;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.service.discovery.InstanceParts;
import dev.muster.service.discovery.NamespaceView;
import dev.muster.service.discovery.ServiceView;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The parameters that narrow and order a result.
 *
 * @param nodeMeta {@code key:value} pairs that a node must have
 * @param near the node whose instances come first, or empty
 */
record CatalogCriteria(
    List<String> tags, List<String> nodeMeta, boolean passing, String near, String expression) {
  static CatalogCriteria of(Exchange exchange) {
    String near = exchange.parameter("near", "");
    return new CatalogCriteria(
        exchange.parameters("tag").stream().filter(tag -> !tag.isEmpty()).toList(),
        exchange.parameters("node-meta"),
        exchange.has("passing")
            && GoFields.parseBoolean("passing", exchange.parameter("passing", "true")),
        near.equals("_agent") || near.equals("_ip") ? exchange.call().caller().address() : near,
        exchange.parameter("filter", ""));
  }

  /** Returns the instances of a service that have the tags and node metadata. */
  Stream<ServiceEntry> select(ServiceView service) {
    return ServiceEntry.all(service)
        .filter(entry ->
            tags.stream().allMatch(tag -> entry.tags().stream().anyMatch(tag::equalsIgnoreCase)))
        .filter(entry -> nodeMeta.stream().allMatch(pair -> hasPair(entry.nodeMeta(), pair)))
        .sorted(Comparator.comparing(entry -> !entry.node().equals(near)));
  }

  /** Like {@link #select(ServiceView)}, for services whose names differ only in case. */
  Stream<ServiceEntry> select(Stream<ServiceView> caseVariants) {
    return caseVariants
        .flatMap(this::select)
        .sorted(
            Comparator.comparing((ServiceEntry entry) -> !entry.node().equals(near))
                .thenComparing(ServiceEntry::node)
                .thenComparing(ServiceEntry::id));
  }

  /** Returns the selected instances, followed by the records of nodes and node checks. */
  Stream<ServiceEntry> select(NamespaceView namespace) {
    return Stream.concat(
        namespace.services().flatMap(this::select),
        Stream.of(namespace.nodeRecords())
            .filter(namespace::isVisible)
            .flatMap(this::select)
            .filter(ServiceEntry::belongsToNode));
  }

  /** Applies the filter expression. */
  List<ObjectNode> filter(Stream<ObjectNode> objects) {
    return objects.filter(FilterParser.parse(expression)).toList();
  }

  /**
   * Applies the filter expression and encodes the objects as an array. Only entries that have
   * changed since the last such query are rendered.
   *
   * @param format identifies the renderer, which returns nothing to omit an entry
   */
  byte[] encodeEach(
      Stream<ServiceEntry> entries,
      String format,
      Function<ServiceEntry, Optional<ObjectNode>> render) {
    var filter = FilterParser.parse(expression);
    String key = format + ' ' + passing + ' ' + expression;
    return InstanceParts.jsonArray(
        entries.map(entry ->
            entry.derived(
                key,
                () -> render.apply(entry).filter(filter).map(GoJson::encode).orElse(new byte[0]),
                json -> json.length)));
  }

  boolean selectsAll() {
    return tags.isEmpty() && nodeMeta.isEmpty() && expression.isEmpty();
  }

  private static boolean hasPair(Map<String, String> meta, String pair) {
    String[] parts = pair.split(":", 2);
    return (parts.length == 2 ? parts[1] : "").equals(meta.get(parts[0]));
  }
}
