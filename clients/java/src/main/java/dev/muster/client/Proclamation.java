package dev.muster.client;

import dev.muster.client.internal.codec.Json;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The value that an election's leader publishes to observers. Immutable. */
public final class Proclamation {
  private static final Proclamation NONE = new Proclamation("", null);

  private final String address;
  private final @Nullable Object data;

  private Proclamation(String address, @Nullable Object data) {
    this.address = address;
    this.data = data;
  }

  /** Returns an empty proclamation. */
  public static Proclamation none() {
    return NONE;
  }

  /**
   * Creates a proclamation with the candidate's address, in any format that observers understand.
   */
  public static Proclamation of(String address) {
    return new Proclamation(address, null);
  }

  /** Decodes a proclamation from a response, ignoring unknown fields. */
  static Proclamation of(@Nullable Object json) {
    return json instanceof Map<?, ?> body
        ? new Proclamation(
            body.get("address") instanceof String address ? address : "", body.get("data"))
        : NONE;
  }

  /**
   * Returns a copy with JSON data.
   *
   * @param json any JSON value of up to 32 KiB, including the address
   * @throws IllegalArgumentException if it is not valid JSON
   */
  public Proclamation withJson(String json) {
    return new Proclamation(address, Json.value(json));
  }

  /** Returns a copy whose data is a string. */
  public Proclamation withText(String text) {
    return new Proclamation(address, text);
  }

  /** Returns the address, or an empty string if it is not set. */
  public String address() {
    return address;
  }

  /** Returns the data as JSON, equivalent to what was published but possibly reformatted. */
  public Optional<String> data() {
    return data == null ? Optional.empty() : Optional.of(Json.serialize(data));
  }

  /** Returns the data if it is a string. */
  public Optional<String> text() {
    return data instanceof String text ? Optional.of(text) : Optional.empty();
  }

  /** Returns the request body. */
  String json() {
    return (address.isEmpty() ? "{" : "{\"address\":" + Json.quote(address))
        + (data == null ? "" : (address.isEmpty() ? "" : ",") + "\"data\":" + Json.serialize(data))
        + "}";
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Proclamation that && json().equals(that.json());
  }

  @Override
  public int hashCode() {
    return json().hashCode();
  }

  @Override
  public String toString() {
    return json();
  }
}
