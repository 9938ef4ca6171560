package dev.muster.version;

import java.util.ResourceBundle;

/** The product version, which the build takes from {@code parent/pom.xml}. */
public final class Version {
  /** Recorded in every entry and snapshot that this node writes. */
  public static final String CURRENT =
      ResourceBundle.getBundle("dev.muster.version.version").getString("version");

  private Version() {}
}
