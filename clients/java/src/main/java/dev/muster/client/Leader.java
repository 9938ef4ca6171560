package dev.muster.client;

import dev.muster.client.internal.cache.ResourceSnapshot;
import dev.muster.client.internal.codec.Json;
import java.util.Map;
import java.util.Optional;

/**
 * The leader of an election.
 *
 * @param session the id of the leader's session
 * @param owner the name of the client that opened the session
 * @param term greater than the term of every earlier leader
 */
public record Leader(String session, String owner, long term, Proclamation proclamation) {
  /**
   * Decodes an election's leader, or returns empty if it has none.
   *
   * @throws MusterException {@link MusterException#INVALID_ANSWER} if the response is malformed
   */
  static Optional<Leader> of(ResourceSnapshot snapshot) {
    if (snapshot.content().length == 0) { // The namespace does not exist.
      return Optional.empty();
    }
    try {
      Object json = Json.object(snapshot.content()).get("leader");
      if (json == null) {
        return Optional.empty();
      }
      if (json instanceof Map<?, ?> leader
          && leader.get("session") instanceof String session
          && leader.get("term") instanceof Long term) {
        return Optional.of(
            new Leader(
                session,
                leader.get("owner") instanceof String owner ? owner : "",
                term,
                Proclamation.of(leader.get("proclamation"))));
      }
      throw new Json.MalformedException("the leader in the response has no session or term");
    } catch (Json.MalformedException e) {
      throw new MusterException(MusterException.INVALID_ANSWER, String.valueOf(e.getMessage()));
    }
  }
}
