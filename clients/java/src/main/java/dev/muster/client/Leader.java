package dev.muster.client;

import java.util.Map;
import java.util.Optional;

/**
 * Who leads in an election.
 *
 * @param session of the leader, by id
 * @param owner of that session: the name of the client that opened it
 * @param term greater than that of all leaders before
 */
public record Leader(String session, String owner, long term, Proclamation proclamation) {
  /**
   * Reads it from what servers tell of an election; empty if nobody leads.
   *
   * @throws MusterException {@link MusterException#INVALID_ANSWER} if it cannot be read
   */
  static Optional<Leader> of(Snapshot snapshot) {
    if (snapshot.content().length == 0) { // there is not even a namespace
      return Optional.empty();
    }
    try {
      Object told = Json.object(snapshot.content()).get("leader");
      if (told == null) {
        return Optional.empty();
      }
      if (told instanceof Map<?, ?> leader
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
