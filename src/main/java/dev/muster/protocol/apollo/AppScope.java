package dev.muster.protocol.apollo;

import dev.muster.config.transfer.archive.ApolloNames;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.service.config.fallback.Fallback;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where a client's Apollo namespaces are looked up. As in Apollo on MySQL, names ignore case.
 *
 * @param clusters in order of preference: the client's own, its data center's, the default
 */
record AppScope(String app, List<String> clusters) {
  /** Reads the scope, and identifies the client for rollouts. */
  static AppScope of(Exchange exchange, String app, String cluster) {
    String dataCenter = exchange.parameter("dataCenter", "");
    String ip = exchange.parameter("ip", exchange.call().caller().address());
    exchange.markProcess(app);
    exchange.identify(
        app,
        ip,
        Map.of(
            "cluster",
            cluster,
            "idc",
            dataCenter,
            "ip",
            ip,
            "label",
            exchange.parameter("label", "")));
    List<String> clusters =
        new ArrayList<>(List.of(segment("cluster", cluster), segment("dataCenter", dataCenter)));
    clusters.removeIf(name -> name.isEmpty() || name.equalsIgnoreCase(ApolloNames.DEFAULT_CLUSTER));
    clusters.add(ApolloNames.DEFAULT_CLUSTER);
    return new AppScope(segment("appId", app), clusters);
  }

  /** Returns where to look: in the owning app if the namespace is public, then in this app. */
  List<Fallback> locate(String namespace) {
    String file = ApolloNames.file(segment("namespace", namespace));
    List<String> names =
        clusters.stream().map(cluster -> ApolloNames.inCluster(cluster, file)).toList();
    Fallback own = new Fallback(names.stream().map(name -> app + "/" + name).toList(), null, true);
    return file.equalsIgnoreCase(ApolloNames.file("application"))
        ? List.of(own)
        : List.of(new Fallback(names, ApolloNames.ownerItem(file), true), own);
  }

  /** Returns the cluster that an item belongs to, unless it is another application's. */
  Optional<String> clusterOf(String item, String namespace) {
    return clusters.stream()
        .filter(cluster ->
            item.equalsIgnoreCase(
                app + "/" + ApolloNames.inCluster(cluster, ApolloNames.file(namespace))))
        .findFirst()
        .map(cluster ->
            cluster.equals(ApolloNames.DEFAULT_CLUSTER) ? cluster : item.split("/", 3)[1]);
  }

  private static String segment(String parameter, String value) {
    if (value.contains("/")) {
      throw MusterException.invalidParameter(parameter, "must not contain a slash");
    }
    return value;
  }
}
