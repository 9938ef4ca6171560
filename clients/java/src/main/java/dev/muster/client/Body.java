package dev.muster.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON object that a server answered. What has to be in it and is not makes it no answer of
 * Muster's: {@link MusterException#INVALID_ANSWER}.
 */
record Body(Map<String, @Nullable Object> members) {
  static Body of(Answer answer) {
    return of(answer.body());
  }

  static Body of(byte[] json) {
    try {
      return new Body(Json.object(json));
    } catch (Json.MalformedException e) {
      throw new MusterException(MusterException.INVALID_ANSWER, String.valueOf(e.getMessage()));
    }
  }

  boolean has(String name) {
    return members.get(name) != null;
  }

  Body object(String name) {
    return new Body(Json.members(member(name, Map.class)));
  }

  List<Body> objects(String name) {
    List<Body> objects = new ArrayList<>();
    for (Object each : member(name, List.class)) {
      if (!(each instanceof Map<?, ?> object)) {
        throw new MusterException(
            MusterException.INVALID_ANSWER,
            "expected only objects in the response field '" + name + "'");
      }
      objects.add(new Body(Json.members(object)));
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
