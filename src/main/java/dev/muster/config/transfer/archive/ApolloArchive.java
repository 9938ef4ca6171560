package dev.muster.config.transfer.archive;

import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.TransferException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads an export of Apollo's portal. Files are named {@code {appId}+{cluster}+{namespace}}, with
 * the extension {@code .properties} if the namespace has no format of its own. They are in {@code
 * {owner}/{appId}/{env}/}, or in {@code {appId}/{env}/} for a single application. Of the metadata
 * files, only the definitions of public namespaces are imported.
 *
 * <p>The item is {@code {appId}/{namespace}}, or {@code {appId}/{cluster}/{namespace}} outside the
 * cluster {@code default}. Apollo's namespace {@code application} therefore becomes the
 * application's own layer.
 */
final class ApolloArchive {
  private static final String METADATA = ".metadata";
  private static final String DEFINITION = ".appnamespace" + METADATA;
  private static final String MANIFEST = "export.manifest.json";

  private ApolloArchive() {}

  /** Detects an Apollo export. A single application's export has no metadata files. */
  static boolean matches(Archive archive) {
    return archive.files().entrySet().stream()
        .anyMatch(file -> isMetadata(file.getKey()) || isNamespace(file.getKey(), file.getValue()));
  }

  private static boolean isNamespace(String path, byte[] content) {
    String[] parts = nameParts(path);
    return parts.length == 3
        && (ApolloItems.looksLikeItems(content)
            || ('/' + path).contains('/' + parts[0] + '/' + environment(path) + '/'));
  }

  private static String[] nameParts(String path) {
    return path.substring(path.lastIndexOf('/') + 1).split("[+]", -1);
  }

  private static boolean isMetadata(String path) {
    return path.equals(MANIFEST)
        || path.endsWith("/app" + METADATA)
        || path.endsWith(".cluster" + METADATA)
        || path.endsWith(DEFINITION);
  }

  static Bundle read(Archive archive, String environment) {
    Set<String> environments = new TreeSet<>();
    archive
        .paths()
        .filter(path -> !isMetadata(path))
        .map(ApolloArchive::environment)
        .filter(name -> !name.isEmpty())
        .forEach(environments::add);
    if (environment.isEmpty() ? environments.size() > 1 : !environments.contains(environment)) {
      throw new TransferException(
          "The export contains the environments "
              + String.join(", ", environments)
              + ". Select one with the 'environment' parameter.");
    }
    Bundle.Builder bundle = new Bundle.Builder();
    bundle.warn(
        "Apollo exports include unpublished drafts. Importing publishes them, so compare the values with Apollo's latest releases.");
    archive.forEachFile(
        bundle,
        (path, content) -> {
          String[] parts = nameParts(path);
          String fileEnvironment = environment(path);
          if (path.endsWith(DEFINITION) && parts.length == 2 && isPublic(bundle, path, content)) {
            String file = ApolloNames.file(parts[1].replace(DEFINITION, ""));
            bundle.add(
                path,
                ApolloNames.ownerItem(file),
                "text/plain",
                parts[0].getBytes(StandardCharsets.UTF_8));
          } else if (isMetadata(path)) {
            bundle.skip(path, "is Apollo metadata");
          } else if (parts.length != 3 || (fileEnvironment.isEmpty() && path.contains("/"))) {
            bundle.reject(
                path, "Expected a path of the form owner/app/environment/app+cluster+namespace.");
          } else if (!fileEnvironment.isEmpty()
              && !environment.isEmpty()
              && !fileEnvironment.equals(environment)) {
            bundle.skip(path, "belongs to environment " + fileEnvironment);
          } else {
            add(bundle, path, parts, content);
          }
        });
    return bundle.build(environment.isEmpty() ? "Apollo" : "Apollo, " + environment);
  }

  /** Returns the environment in a file's path, or an empty string. */
  private static String environment(String path) {
    String[] segments = path.split("/", -1);
    return segments.length == 3 || segments.length == 4 ? segments[segments.length - 2] : "";
  }

  private static void add(Bundle.Builder bundle, String path, String[] parts, byte[] content) {
    String name = parts[0] + '/' + ApolloNames.inCluster(parts[1], parts[2]);
    if (ApolloItems.isEmpty(path, content)) {
      // An empty item would hide the default cluster's values, or the public namespace's.
      bundle.skip(path, "has no items, as Apollo exports a namespace that was never released");
      return;
    }
    byte[] text;
    try {
      text = ApolloItems.text(path, content);
    } catch (TransferException malformed) {
      malformed.problems().forEach(problem -> bundle.reject(path, problem.message()));
      return;
    }
    bundle.add(path, name, ContentTypes.of(name, text), text);
  }

  private static boolean isPublic(Bundle.Builder bundle, String path, byte[] definition) {
    boolean[] isPublic = {false};
    try {
      JsonStream.read(
          path,
          definition,
          json -> {
            if (json.isObject()) {
              json.forEachMember(
                  (name, value) -> isPublic[0] |= name.equals("isPublic") && value.isTrue());
            }
          });
    } catch (TransferException malformed) {
      bundle.warn(path + " is not valid JSON, so its namespace stays private.");
      return false;
    }
    return isPublic[0];
  }
}
