package dev.muster.config.application;

import java.util.List;

/**
 * An application and the items that it reads.
 *
 * @param profiles those that its files distinguish, and those that its processes request
 * @param items its own items, which are named after it
 * @param files all existing items that it reads with any profile or label, including shared ones
 * @param absentFiles the items that it includes or requests by name, but that do not exist. A
 *     reader needs the permission to read these too.
 */
public record Application(
    String name,
    List<String> profiles,
    List<String> items,
    List<String> files,
    List<String> absentFiles,
    Loader loader) {
  /** The rules by which an application finds and merges its files. */
  public enum Loader {
    /** Those of Spring Cloud Config Server. */
    SPRING,
    /** Muster's own. */
    MUSTER,
    /** None: the application reads single items. */
    ITEMS,
    /** No process has read its configuration, and its files suit either set of rules. */
    UNKNOWN
  }
}
