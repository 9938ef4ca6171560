package dev.muster.client;

import dev.muster.client.internal.codec.Json;
import dev.muster.client.internal.transport.ApiResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON object in a response. A missing or mistyped field throws {@link
 * MusterException#INVALID_ANSWER}.
 */
record JsonBody(Map<String, @Nullable Object> members) {
  static JsonBody of(ApiResponse response) {
    return of(response.body());
  }

  static JsonBody of(byte[] json) {
    try {
      return new JsonBody(Json.object(json));
    } catch (Json.MalformedException e) {
      throw new MusterException(MusterException.INVALID_ANSWER, String.valueOf(e.getMessage()));
    }
  }

  boolean has(String name) {
    return members.get(name) != null;
  }

  JsonBody object(String name) {
    return new JsonBody(Json.members(member(name, Map.class)));
  }

  List<JsonBody> objects(String name) {
    List<JsonBody> objects = new ArrayList<>();
    for (Object each : member(name, List.class)) {
      if (!(each instanceof Map<?, ?> object)) {
        throw new MusterException(
            MusterException.INVALID_ANSWER,
            "expected only objects in the response field '" + name + "'");
      }
      objects.add(new JsonBody(Json.members(object)));
    }
    return objects;
  }

  long number(String name) {
    return member(name, Long.class);
  }

  String text(String name) {
    return member(name, String.class);
  }

  boolean flag(String name) {
    return member(name, Boolean.class);
  }

  /** Returns a flag that the servers may omit if it is false. */
  boolean isSet(String name) {
    return has(name) && flag(name);
  }

  private <T> T member(String name, Class<T> type) {
    Object value = members.get(name);
    if (!type.isInstance(value)) {
      throw new MusterException(
          MusterException.INVALID_ANSWER,
          "the response field '" + name + "' is missing or has the wrong type");
    }
    return type.cast(value);
  }
}
