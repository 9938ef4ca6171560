package dev.muster.subscription;

/** Protocol names, as clients and instances are listed. An adapter's is that of its settings. */
public final class Protocols {
  public static final String REST = "rest";
  public static final String SPRING = "spring";
  public static final String CONSUL = "consul";
  public static final String NACOS = "nacos";
  public static final String ZOOKEEPER = "zookeeper";

  private Protocols() {}
}
