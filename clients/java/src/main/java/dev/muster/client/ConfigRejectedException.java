package dev.muster.client;

/**
 * Thrown by a listener to reject an {@link EffectiveConfig}. The message is sent to the server and
 * shown to operators, so it must not contain secrets.
 */
public final class ConfigRejectedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ConfigRejectedException(String reason) {
    super(reason);
  }
}
