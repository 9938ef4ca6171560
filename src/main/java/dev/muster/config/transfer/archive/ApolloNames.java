package dev.muster.config.transfer.archive;

import java.util.regex.Pattern;

/** The names of the items that hold Apollo's data, for both the import and the adapter. */
public final class ApolloNames {
  public static final String DEFAULT_CLUSTER = "default";
  public static final String PROPERTIES = ".properties";

  private static final Pattern WITH_FORMAT =
      Pattern.compile("(?i).*\\.(properties|xml|json|ya?ml|txt)");

  private ApolloNames() {}

  /** Returns an Apollo namespace's file name, which always has an extension. */
  public static String file(String namespace) {
    return WITH_FORMAT.matcher(namespace).matches() ? namespace : namespace + PROPERTIES;
  }

  /** Returns a file's name within its application's folder. */
  public static String inCluster(String cluster, String file) {
    return cluster.equals(DEFAULT_CLUSTER) ? file : cluster + '/' + file;
  }

  /** Returns the item that makes a file public. Its content is the owner's application id. */
  public static String ownerItem(String file) {
    return "apollo-public/" + file + ".owner";
  }

  /**
   * Returns the secret with an application's access keys. No Apollo namespace maps to this name.
   */
  public static String accessKeysItem(String app) {
    return app + "/access-keys";
  }
}
