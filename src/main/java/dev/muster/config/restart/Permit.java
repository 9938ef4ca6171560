package dev.muster.config.restart;

/**
 * The right of one run to exit. Once it is used, it stands for a pending exit until a successor has
 * passed, however long that takes.
 *
 * @param run the identifier in the holder's consent
 * @param name the name by which operators know the holder
 * @param revision the state in which it was granted. Only a later start can be its successor
 * @param needsInstance whether the successor must register, as the holder did
 * @param used whether the leader has seen the holder commit its exit
 */
public record Permit(
    String client,
    String run,
    String name,
    long revision,
    long millis,
    boolean needsInstance,
    boolean used) {

  public boolean covers(String otherClient, String otherRun) {
    return client.equals(otherClient) && run.equals(otherRun);
  }

  public Permit withUsed(boolean isUsed) {
    return new Permit(client, run, name, revision, millis, needsInstance, isUsed);
  }
}
