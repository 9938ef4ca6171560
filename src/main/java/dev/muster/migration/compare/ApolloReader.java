package dev.muster.migration.compare;

import dev.muster.migration.compare.ComparisonPlan.Query;
import dev.muster.migration.compare.MusterNamespace.Item;
import java.net.URI;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.commons.codec.digest.HmacAlgorithms;
import org.apache.commons.codec.digest.HmacUtils;

/** Reads Apollo namespaces as each application and cluster gets them. */
public final class ApolloReader {
  private static final String PUBLIC_FOLDER = "apollo-public";

  private ApolloReader() {}

  /** Plans the comparison. The access keys are words of the form {@code APP:SECRET}. */
  public static ComparisonPlan plan(
      ComparedServer old,
      String accessKeys,
      MusterNamespace muster,
      List<String> extraApps,
      List<String> extraClusters,
      List<String> extraNamespaces) {
    Set<String> apps = new TreeSet<>(extraApps);
    Set<String> shared = new TreeSet<>(extraNamespaces);
    shared.add("application");
    Map<String, Set<String>> appNamespaces = new TreeMap<>();
    Map<String, Set<String>> appClusters = new TreeMap<>();
    Map<String, Set<String>> namespaceClusters = new TreeMap<>();
    Set<String> secrets = new TreeSet<>();
    for (Item item : muster.items(false)) {
      List<String> path = item.segments();
      String namespace = item.file().replaceFirst("(\\.properties)?(\\.owner)?$", "");
      if (path.get(0).equals(PUBLIC_FOLDER)) {
        shared.add(namespace);
      } else if ((path.size() == 2 || path.size() == 3) && item.file().contains(".")) {
        apps.add(path.get(0));
        List<String> cluster = path.subList(1, path.size() - 1);
        appClusters.computeIfAbsent(path.get(0), app -> new TreeSet<>()).addAll(cluster);
        namespaceClusters.computeIfAbsent(namespace, name -> new TreeSet<>()).addAll(cluster);
        appNamespaces.computeIfAbsent(path.get(0), app -> new TreeSet<>()).add(namespace);
        if (item.secret()) {
          secrets.add(namespace);
        }
      }
    }
    List<Query> queries = new ArrayList<>();
    Set<String> allNamespaces = new TreeSet<>();
    Set<String> allClusters = new TreeSet<>();
    for (String app : apps) {
      Set<String> namespaces = new TreeSet<>(shared);
      namespaces.addAll(appNamespaces.getOrDefault(app, Set.of()));
      allNamespaces.addAll(namespaces);
      for (String namespace : namespaces) {
        Set<String> clusters = new TreeSet<>(extraClusters);
        clusters.add("default");
        clusters.addAll(appClusters.getOrDefault(app, Set.of()));
        if (shared.contains(namespace) && !namespace.equals("application")) {
          // A client's cluster also selects among the owner's releases of a public namespace.
          clusters.addAll(namespaceClusters.getOrDefault(namespace, Set.of()));
        }
        allClusters.addAll(clusters);
        boolean secret = secrets.contains(namespace) || SecretDetector.isSensitiveName(namespace);
        for (String cluster : clusters) {
          queries.add(query(app, cluster, namespace, secret));
        }
      }
    }
    return new ComparisonPlan(
        old.with(url -> signature(url, accessKeys)),
        muster.adapter("/apollo"),
        queries,
        List.of(
            "Applications: " + String.join(" ", apps),
            "Clusters: " + String.join(" ", allClusters),
            "Namespaces: " + String.join(" ", allNamespaces),
            "Apollo's client API cannot list them, so these come from Muster's items. Add others"
                + " with --app, --cluster and --apollo-namespace. Gray releases are not compared."));
  }

  private static Query query(String app, String cluster, String namespace, boolean secret) {
    return Query.of(
        app + "/" + cluster + "/" + namespace,
        server -> {
          var response = server.get("/configs/%s/%s/%s", app, cluster, namespace);
          return response.isMissing()
              ? Optional.empty()
              : Optional.of(ComparedValue.fields(response.json("/configurations"), secret));
        });
  }

  /** Signs a request for {@code .../APP/CLUSTER/NAMESPACE} if the application has an access key. */
  private static Map<String, String> signature(URI url, String accessKeys) {
    String[] path = url.getPath().split("/", -1);
    String prefix = path[path.length - 3] + ":";
    return Stream.of(accessKeys.split("\\s+", -1))
        .filter(key -> key.startsWith(prefix) && !key.equals(prefix))
        .findFirst()
        .map(key -> {
          String now = Long.toString(System.currentTimeMillis());
          String signature = hmac(key.substring(prefix.length()), now + "\n" + url.getRawPath());
          return Map.of("Timestamp", now, "Authorization", "Apollo " + prefix + signature);
        })
        .orElse(Map.of());
  }

  private static String hmac(String key, String text) {
    byte[] hmac = new HmacUtils(HmacAlgorithms.HMAC_SHA_1, key).hmac(text);
    return Base64.getEncoder().encodeToString(hmac);
  }
}
