package dev.muster.access.permission;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The operations that a grant can allow. No verb implies another. */
public enum Verb {
  /** Read and watch a resource, and acknowledge the revisions that a watch delivers. */
  READ,
  /** Read the content of secret items. Also requires {@link #READ}. */
  REVEAL,
  /** Change tree nodes and service settings. */
  WRITE,
  /** Change configuration items, with their schemas and metadata. */
  PUBLISH,
  /** Approve other people's change requests. */
  APPROVE,
  /** Register, renew and deregister service instances. */
  REGISTER,
  /** Use locks, elections, semaphores and the other coordination primitives. */
  LOCK,
  /** Manage namespaces, cluster settings and access control, and run forced operations. */
  ADMIN;

  private final String text = name().toLowerCase(Locale.ROOT);

  /** Returns the name in the API, such as {@code read}. */
  public String text() {
    return text;
  }

  public static Optional<Verb> of(String text) {
    return Arrays.stream(values()).filter(verb -> verb.text.equals(text)).findFirst();
  }

  /** Returns the names of all verbs, for error messages. */
  public static String names() {
    return Arrays.stream(values()).map(Verb::text).collect(Collectors.joining(", "));
  }
}
