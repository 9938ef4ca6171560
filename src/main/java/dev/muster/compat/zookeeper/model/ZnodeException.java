package dev.muster.compat.zookeeper.model;

/** Fails one request with a {@link KeeperCode}. The connection stays open. */
public final class ZnodeException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private final int code;

  public ZnodeException(int code) {
    this(code, "error " + code);
  }

  /** The detail is only logged, because the protocol has no error messages. */
  public ZnodeException(int code, String detail) {
    super(detail, null, false, false);
    this.code = code;
  }

  public int code() {
    return code;
  }
}
