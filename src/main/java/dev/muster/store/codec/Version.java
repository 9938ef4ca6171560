package dev.muster.store.codec;

import java.util.ResourceBundle;

/** The product version, which the build takes from {@code parent/pom.xml}. */
public final class Version {
  /** Recorded in every entry and snapshot that this node writes. */
  public static final String CURRENT =
      ResourceBundle.getBundle("dev.muster.store.codec.version").getString("version");

  private Version() {}
}
