package dev.muster.cluster;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Reads server-sent events as the HTML standard specifies. Not thread-safe, except for closing. */
public final class EventStream implements AutoCloseable {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(8);
  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(5))
          .build();

  private final InputStream body;
  private final BufferedReader lines;
  private String id = "";

  /**
   * One event.
   *
   * @param id the event's id, or the latest earlier id if it has none
   */
  public record Event(String id, String type, String data) {}

  /** Thrown if the server responds with a status other than 200. */
  static final class StreamRejectedException extends IOException {
    private static final long serialVersionUID = 1L;
    final int status;

    StreamRejectedException(int status, String body) {
      super(status + " " + body);
      this.status = status;
    }
  }

  /**
   * Opens a stream.
   *
   * @param lastEventId the event to resume after, or null
   */
  public EventStream(URI uri, String lastEventId) throws IOException {
    HttpRequest.Builder request =
        MusterClient.request(uri)
            .header("Accept", "text/event-stream")
            .timeout(RESPONSE_TIMEOUT); // Limits only the wait for the headers.
    if (lastEventId != null) {
      request.header("Last-Event-ID", lastEventId);
    }
    try {
      HttpResponse<InputStream> response = HTTP.send(request.build(), BodyHandlers.ofInputStream());
      body = response.body();
      if (response.statusCode() != 200) {
        try (body) {
          throw new StreamRejectedException(
              response.statusCode(), new String(body.readAllBytes(), StandardCharsets.UTF_8));
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
    lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
  }

  /** Returns the next event, or null once the server has ended the stream. */
  public Event next() throws IOException {
    String type = "message";
    StringBuilder data = new StringBuilder();
    boolean hasFields = false;
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (line.isEmpty()) {
        if (hasFields) {
          return new Event(id, type, data.toString());
        }
        continue;
      }
      int colon = line.indexOf(':');
      String field = colon < 0 ? line : line.substring(0, colon);
      String value = colon < 0 ? "" : line.substring(colon + 1);
      value = value.startsWith(" ") ? value.substring(1) : value;
      switch (field) {
        case "id" -> id = value;
        case "event" -> {
          type = value;
          hasFields = true;
        }
        case "data" -> {
          data.append(data.length() == 0 ? "" : "\n").append(value);
          hasFields = true;
        }
        default -> {
          // The standard says to ignore comments and unknown fields.
        }
      }
    }
    return null;
  }

  /** Closes the stream. May be called while another thread waits for an event. */
  @Override
  public void close() {
    try {
      body.close();
    } catch (IOException e) {
      // The stream is already broken.
    }
  }
}
