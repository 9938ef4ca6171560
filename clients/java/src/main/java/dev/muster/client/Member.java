package dev.muster.client;

import dev.muster.client.internal.codec.Json;

/**
 * A member of a group.
 *
 * @param id unique within the group
 * @param session the id of the member's session
 * @param data the member's JSON data, equivalent to what it sent but possibly reformatted
 * @param joinedRevision the revision at which it joined, which orders members by age
 */
public record Member(String id, String session, String data, long joinedRevision) {
  static Member of(JsonBody body) {
    return new Member(
        body.text("id"),
        body.text("session"),
        Json.serialize(body.members().get("data")),
        body.number("joinedRevision"));
  }
}
