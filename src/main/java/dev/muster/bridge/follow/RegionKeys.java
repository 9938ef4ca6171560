package dev.muster.bridge.follow;

/** The client for the configuration of a namespace in another region. */
public non-sealed interface RegionKeys extends RemoteKeys {
  /** Reads the selected items and schemas. */
  ConfigSnapshot snapshot();

  /** Reads the files of a label that the region's {@link NamespaceSetup} lists. */
  NamespaceSetup.LabelSnapshot label(String name);

  /** Tells the region that its standby has been promoted, so that it refuses changes. */
  void announcePromotion(String id);
}
