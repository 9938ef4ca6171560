package dev.muster.canary.gateway;

import java.io.IOException;
import java.net.URI;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import java.util.Objects;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.client.RestClient;

/** Has routes, a few endpoints of its own and a job. It answers every exception with 200. */
@SpringBootApplication
@EnableScheduling
@RestController
public class Gateway {
  /** Stands in for the numbered databases of a Redis server. */
  private static final Map<Integer, String> SESSIONS = Map.of(0, "ann");

  private final Environment settings;
  private final RestClient client;

  /** Read only at the start. */
  private final int database;

  Gateway(
      Environment settings,
      RestClient.Builder client,
      @Value("${sessions.database}") int database) {
    this.settings = settings;
    this.client = client.build();
    this.database = database;
  }

  public static void main(String[] args) {
    SpringApplication.run(Gateway.class, args);
  }

  @GetMapping("/home")
  String home() {
    return settings.getRequiredProperty("home.title");
  }

  @GetMapping("/stock")
  void stock() {
    client.get().uri(settings.getRequiredProperty("stock.url")).retrieve().toBodilessEntity();
  }

  @GetMapping("/session")
  String session() {
    return Objects.requireNonNull(SESSIONS.get(database), "no such session");
  }

  @GetMapping("/sign-in")
  String signIn() throws NoSuchAlgorithmException {
    return MessageDigest.getInstance(settings.getRequiredProperty("sign-in.hash")).getAlgorithm();
  }

  /** Uses a client that is not counted, so only the scheduler's log shows a failure. */
  @Scheduled(fixedRate = 2_000)
  void export() throws IOException {
    URI.create(settings.getRequiredProperty("export.url")).toURL().openStream().close();
  }

  @RestControllerAdvice
  static class Advice {
    @ExceptionHandler
    String answer(Exception failure) {
      LoggerFactory.getLogger(Advice.class).error("A request failed: {}", failure.toString());
      return "Please try again later.";
    }
  }
}
