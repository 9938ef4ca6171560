package dev.muster.protocol.zookeeper;

/** A request is answered with an error, and its connection goes on. */
final class RequestException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int code;

  /**
   * @param code of {@link KeeperCode}
   */
  RequestException(int code) {
    this(code, "error " + code);
  }

  /**
   * @param detail what the protocol cannot tell, for the log
   */
  RequestException(int code, String detail) {
    super(detail, null, false, false);
    this.code = code;
  }

  int code() {
    return code;
  }
}
