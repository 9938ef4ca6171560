package dev.muster.client.internal.transport;

/** Sees each attempt of each call. Its methods must not block. */
public interface Interceptor {
  Interceptor NONE = new Interceptor() {};

  /** Returns the call to send in place of this one. */
  default Call beforeSend(Call call) {
    return call;
  }

  default void onResponse(Call call, ApiResponse response) {}
}
